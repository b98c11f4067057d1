// SPDX-License-Identifier: MPL-2.0
// operator snapshot save, inspect, restore, state. `save` writes to a temporary file, reads it back and
// checks it, and only then renames it. `restore` checks the file before sending it; the server checks it
// again.
#include <sys/stat.h>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <ctime>
#include <fstream>
#include <iterator>

#include "agent/run.h"
#include "cli/call.h"
#include "cli/command.h"
#include "cli/commands.h"
#include "cli/common/restore_text.h"
#include "cli/feature.h"
#include "cli/operator/saved_state.h"
#include "core/base/limits.h"

namespace cli {
namespace {

constexpr std::string_view kPath = "/v1/operator/snapshot";

std::string default_name(core::WallTime now) {
  const auto seconds = static_cast<std::time_t>(now.ns / 1'000'000'000);
  std::tm day{};
  ::gmtime_r(&seconds, &day);
  char text[16];
  std::strftime(text, sizeof text, "%Y%m%d", &day);
  return std::string("nomad-state-") + text + "-" + std::to_string(seconds) + ".snap";
}

bool exists(const std::string& path) { return std::ifstream(path).good(); }

std::string system_error() { return std::strerror(errno); }

core::Status download(const Api& api, bool stale, const std::string& path) {
  Api::Parameters parameters;
  if (stale) parameters.emplace_back("stale", "true");
  // A snapshot holds every job with its environment, and the secrets of nodes.
  std::remove(path.c_str());
  const auto usual_mask = ::umask(077);
  std::ofstream file(path, std::ios::binary);
  ::umask(usual_mask);
  if (!file) return core::Error{core::Errc::io, "Failed to create \"" + path + "\": " + system_error()};
  const auto got = api.stream(kPath, parameters, [&](std::string_view bytes) {
    return file.write(bytes.data(), static_cast<std::streamsize>(bytes.size())).good();
  });
  if (!got.ok()) return core::Error{got.error().code, "Failed to get snapshot file: " + got.error().detail};
  file.close();
  if (!file) return core::Error{core::Errc::io, "Failed to write \"" + path + "\": " + system_error()};
  const auto checked = ::agent::inspect_snapshot(path);
  if (!checked.ok())
    return core::Error{checked.error().code, "Failed to verify the snapshot: " + checked.error().detail};
  return core::ok_status();
}

core::Result<int> save_snapshot(Call& call) {
  TRY(save_state(call, call.word(0), call.has("stale")));
  return 0;
}

core::Result<int> redact_snapshot(Call& call) {
  const auto path = call.word(0);
  if (const auto sound = ::agent::inspect_snapshot(path); !sound.ok())
    return core::within("Error verifying snapshot", sound.error());
  call.out("There are no keys in " + path + ": it stays as it is");
  return 0;
}

core::Result<int> inspect_saved(Call& call) {
  const auto snapshot = ::agent::inspect_snapshot(call.word(0));
  if (!snapshot.ok()) return core::within("Error verifying snapshot", snapshot.error());
  if (call.has("json")) {
    core::json::Writer w;
    w.begin_object();
    w.key("ID"), w.string(snapshot->id);
    w.key("Size"), w.uint64(snapshot->bytes);
    w.key("Index"), w.uint64(snapshot->index.value);
    w.key("Term"), w.uint64(snapshot->term.value);
    w.key("Version"), w.uint64(snapshot->version);
    w.end_object();
    TRY(const auto shown, core::json::parse(w.view()));
    return call.show_json(shown.root());
  }
  call.out(table({{"ID", snapshot->id},
                  {"Size", std::to_string(snapshot->bytes)},
                  {"Index", std::to_string(snapshot->index.value)},
                  {"Term", std::to_string(snapshot->term.value)},
                  {"Version", std::to_string(snapshot->version)}}));
  return 0;
}

core::Result<core::server::RestorePlan> fetch_restore_plan(Call& call, std::uint64_t bytes) {
  constexpr std::string_view kFailing = "Error planning the restore";
  std::ifstream file(call.word(0), std::ios::binary);
  const auto answer = call.api.upload("/v1/operator/snapshot/plan", bytes, file);
  if (!answer.ok()) return core::within(kFailing, answer.error());
  TRY(const auto document, core::json::parse(*answer, {.bytes = answer->size()}));
  return call.shown<core::server::RestorePlan>(kFailing, document.root());
}

core::Result<int> restore_snapshot(Call& call) {
  const auto path = call.word(0);
  const auto sound = ::agent::inspect_snapshot(path);
  if (!sound.ok()) return core::within("Error verifying snapshot", sound.error());
  std::ifstream file(path, std::ios::binary);
  if (!file) return core::Error{core::Errc::io, "Error reading \"" + path + "\": " + system_error()};
  for (const auto warn : feature_hooks(&Feature::before_restore)) warn(call, path);
  // A restore may be urgent, so a plan that fails does not stop it.
  const auto plan = fetch_restore_plan(call, sound->bytes);
  if (call.has("plan")) {
    if (!plan.ok()) return plan.error();
    return call.out(restore_plan_text(*plan)), 0;
  }
  Api::Parameters parameters;
  if (call.has("without-keys")) parameters.emplace_back("without_keys", "true");
  if (auto restored = call.api.upload(kPath, sound->bytes, file, parameters); !restored.ok())
    return core::within("Error restoring snapshot", std::move(restored).error());
  call.out("Snapshot Restored");
  if (plan.ok())
    for (const auto& warning : disk_warnings(*plan)) call.err(warning);
  return 0;
}

core::Result<int> snapshot_state(Call& call) {
  const auto printed = ::agent::print_state(call.word(0), call.text("filter"),
                                            [&](std::string_view bytes) { call.context.ui.raw(bytes); });
  if (!printed.ok()) return core::within("Error reading snapshot", printed.error());
  return 0;
}

}  // namespace

core::Status save_state(const Call& call, const std::string& named, bool stale) {
  const auto path = named.empty() ? default_name(call.context.now()) : named;
  if (exists(path))
    return core::Error{core::Errc::conflict, "Destination file already exists: \"" + path + "\""};
  const auto unchecked = path + ".unverified";
  if (auto saved = download(call.api, stale, unchecked); !saved.ok()) {
    std::remove(unchecked.c_str());
    return std::move(saved).error();
  }
  if (std::rename(unchecked.c_str(), path.c_str()) != 0)
    return core::Error{core::Errc::io, "Failed to rename \"" + unchecked + "\": " + system_error()};
  call.out("State file written to " + path);
  return core::ok_status();
}

Commands operator_snapshot_commands() {
  return {
      {{"operator snapshot inspect",
        "Checks and shows a snapshot",
        {"file"},
        {flag("json", "Print the metadata as JSON.")},
        "Verifies a snapshot and shows its metadata. No agent is needed.",
        {},
        {},
        Asks::no_agent},
       inspect_saved},
      {{"operator snapshot redact",
        "Confirms that a snapshot has no keys",
        {"file"},
        {},
        "Verifies a snapshot and leaves the file unchanged. Snapshots never contain the root keys that "
        "encrypt variables, so there is nothing to redact.",
        {},
        {},
        Asks::no_agent},
       redact_snapshot},
      {{"operator snapshot restore",
        "Restores the cluster's state from a snapshot",
        {"file"},
        {flag("plan", "List the allocations that the restore would stop and start, and change nothing."),
         flag("without-keys", "Restore even if the servers cannot decrypt the snapshot's variables.")},
        "Replaces the state of the running cluster with a snapshot, on all its servers. Everything written "
        "since the "
        "snapshot is lost. The cluster's membership does not change. A damaged file, one of another "
        "region, or one whose variables the servers cannot decrypt is refused and changes "
        "nothing."},
       restore_snapshot},
      {{"operator snapshot save",
        "Saves the cluster's state",
        {"[file]"},
        {flag("stale",
              "Take the snapshot from the server that answers, even if that server is behind or has no "
              "leader."),
         unused("redact", "", "snapshots never have keys in them")},
        "Writes a snapshot of the cluster's state to a file, by default to "
        "nomad-state-<date>-<seconds>.snap. The snapshot is complete, contains checksums, and can be read as "
        "an SQLite database. Only the file's owner may read the file. An existing file is not overwritten."},
       save_snapshot},
      {{"operator snapshot state",
        "Prints the state in a snapshot",
        {"file"},
        {option("filter", "expression",
                "Only objects that have the expression's fields and match it, like 'JobID == web'.")},
        "Prints the state in a snapshot as JSON: nodes, jobs, evaluations, allocations. No agent is needed.",
        {},
        {},
        Asks::no_agent},
       snapshot_state}};
}

}  // namespace cli
