// SPDX-License-Identifier: MPL-2.0
// Reads the directory of an agent that does not run.
#include <optional>

#include "agent/offline/entry_line.h"
#include "agent/offline/write_state.h"
#include "agent/run.h"
#include "core/base/json.h"
#include "store/client_state/client_db.h"
#include "store/env_posix.h"
#include "store/log/listing.h"
#include "store/log/scan.h"
#include "store/state/read/reader.h"
#include "store/state/tables/schema.h"

namespace agent {
namespace {

using core::Errc;
using core::Error;
using core::raft::Entry;

core::Result<std::unique_ptr<store::Lock>> lock_server(store::Env& env, const std::string& directory) {
  TRY(const bool there, env.exists(directory + "/log"));
  if (!there) return Error{Errc::not_found, directory + ": the directory contains no Raft log of a server"};
  return env.lock(directory + "/lock");
}

// Calls `on_entry` for each entry, oldest first. Damage is an error; entries before it have been read.
core::Result<std::uint64_t> read_entries(store::Env& env, const std::string& directory,
                                         const std::function<core::Status(const Entry&)>& on_entry) {
  TRY(auto listing, store::log::list_segments(env, directory + "/log"));
  if (!listing.unreadable.empty()) return listing.unreadable.front();
  const auto segments = listing.live.size();
  core::Bytes buffer;
  for (std::size_t i = 0; i < segments; ++i) {
    auto& found = listing.live[i];
    std::optional<core::Index> must_reach;
    if (i + 1 < segments) must_reach = listing.live[i + 1].header.first.prev();
    TRY(const auto scan,
        store::log::scan_segment(env, std::move(found.file), found.header, must_reach, buffer, on_entry));
    if (scan.damage) return scan.damage->error();
  }
  return std::uint64_t{segments};
}

void write_raw(core::json::Writer& w, const char* name, const std::string& json) {
  w.key(name);
  json.empty() ? w.null() : w.raw(json);
}

}  // namespace

core::Result<LogSummary> summarize_log(const std::string& data_dir) {
  store::PosixEnv env;
  const auto directory = data_dir + "/server";
  TRY(const auto lock, lock_server(env, directory));
  LogSummary out{.path = directory + "/log", .first = {}, .last = {}, .last_term = {}};
  TRY(out.segments, read_entries(env, directory, [&](const Entry& entry) {
        if (out.entries++ == 0) out.first = entry.id.index;
        out.last = entry.id.index;
        out.last_term = entry.id.term;
        return core::ok_status();
      }));
  return out;
}

core::Status print_log(const std::string& data_dir, const Out& out) {
  store::PosixEnv env;
  const auto directory = data_dir + "/server";
  TRY(const auto lock, lock_server(env, directory));
  TRY(read_entries(env, directory, [&](const Entry& entry) -> core::Status {
    TRY(const auto line, entry_line(entry, {}));
    out(line);
    return core::ok_status();
  }));
  return core::ok_status();
}

core::Status print_server_state(const std::string& data_dir, const Out& out) {
  store::PosixEnv env;
  const auto directory = data_dir + "/server";
  TRY(const auto lock, lock_server(env, directory));
  TRY(auto db, store::state::open_reader(directory + "/state.db"));
  TRY(const auto version, db.user_version());
  if (!store::state::has_current_tables(version))
    return Error{Errc::unsupported, db.path() + ": schema version " + std::to_string(version) + ", where " +
                                        std::to_string(store::state::kSchemaVersion) + " is expected"};
  return write_state(db, out);
}

core::Status print_client_state(const std::string& data_dir, const Out& out) {
  store::PosixEnv env;
  TRY(auto db, store::client_state::ClientDb::open_to_read(env, data_dir + "/client"));
  TRY(const auto identity, db.identity());
  TRY(const auto index, db.last_index());
  TRY(const auto allocs, db.allocs());
  TRY(const auto tasks, db.tasks());
  core::json::Writer w;
  w.begin_object();
  w.key("NodeID");
  w.string(identity ? identity->node_id : "");
  w.key("LastIndex");
  w.uint64(index);
  w.key("Allocations");
  w.begin_object();
  for (const auto& alloc : allocs) {
    w.key(alloc.id);
    w.begin_object();
    write_raw(w, "Alloc", alloc.doc);
    w.key("Tasks");
    w.begin_object();
    for (const auto& task : tasks) {
      if (task.alloc_id != alloc.id) continue;
      w.key(task.task);
      w.begin_object();
      write_raw(w, "State", task.state);
      write_raw(w, "Handle", task.handle);
      w.end_object();
    }
    w.end_object();
    w.end_object();
  }
  w.end_object();
  w.end_object();
  out(w.view());
  return core::ok_status();
}

}  // namespace agent
