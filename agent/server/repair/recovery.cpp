// SPDX-License-Identifier: MPL-2.0
#include "agent/server/repair/recovery.h"

#include <algorithm>

#include "core/base/id.h"
#include "core/base/limits.h"
#include "core/base/rng.h"
#include "store/by_two.h"
#include "store/log/recovery.h"
#include "store/replace_file.h"
#include "store/state/image.h"
#include "store/state/omitted.h"
#include "store/when_free.h"

namespace agent::server {
namespace {

using core::Errc;
using core::Error;
using core::Result;
using store::state::StateMachine;

constexpr std::string_view kIdFile = "/server-id";
// A state database of this size takes 0.2 s to open. From there on, log and snapshots are read at the same
// time on another thread, and a server starts with an outline of the state.
constexpr std::uint64_t kLargeState = 64 * core::limits::kMiB;

}  // namespace

Result<core::ServerId> read_id(store::Env& env, const std::string& directory) {
  const auto path = directory + std::string(kIdFile);
  TRY(auto file, env.open(path, store::Open::read));
  TRY(const auto size, file->size());
  TRY(auto text, file->read_exactly(0, size));
  while (!text.empty() && text.back() == '\n') text.pop_back();
  if (!core::is_uuid(text))
    return Error{Errc::corrupt,
                 path + ": not a UUID: the file holds this server's ID; restore its original content"};
  return core::ServerId{std::move(text)};
}

namespace {

// The id is on disk before anything else is, so that no log exists without one.
Result<core::ServerId> own_id(store::Env& env, const std::string& directory, core::Rng& rng) {
  const auto path = directory + std::string(kIdFile);
  TRY(const bool there, env.exists(path));
  if (there) return read_id(env, directory);
  core::ServerId id{core::make_uuid(rng)};
  TRY(store::replace_file(env, path, id.text + "\n"));
  return id;
}

// Whether the state is at a point of this log's history, and not before the snapshot. After a power cut the
// database may be older than a durable snapshot; since Raft starts at the snapshot, the entries between them
// would never be applied.
bool agrees(const StateMachine& machine, store::log::RaftLog& log,
            const std::optional<store::snapshot::Snapshot>& snapshot) {
  const auto meta = machine.meta();
  if (snapshot && meta.last.index < snapshot->meta.last.index) return false;
  if (meta.last.index < log.before_first().index || meta.last.index > log.last().index) return false;
  if (meta.last.index == log.before_first().index) return meta.digest == log.digest_before_first();
  const auto entries = log.read(meta.last.index, meta.last.index, 1);
  return entries.ok() && entries->front().id == meta.last && entries->front().digest == meta.digest;
}

// The newest valid snapshot and the log after it.
struct Past {
  std::optional<store::snapshot::Snapshot> snapshot;
  store::log::Recovered recovered;

  std::optional<core::raft::SnapshotMeta> meta() const {
    return snapshot ? std::optional(snapshot->meta) : std::nullopt;
  }
};

Result<Past> read_past(store::Env& env, const std::string& directory, store::snapshot::Snapshots& snapshots,
                       store::log::LogOptions options) {
  Past out;
  TRY(out.snapshot, snapshots.newest_valid());
  TRY(out.recovered, store::log::recover(env, directory, out.meta(), options));
  return out;
}

// The same on two threads: verifying either takes about a second for each gigabyte. The thread that has
// verified the snapshot calls `then`.
Result<Past> read_past_by_two(store::Env& env, const std::string& directory,
                              store::snapshot::Snapshots& snapshots, store::log::LogOptions options,
                              const std::function<void()>& then) {
  Past out;
  Result<std::optional<store::snapshot::Snapshot>> newest = Error{};
  store::Flag verified;
  const auto snapshot = [&]() -> Result<std::optional<core::raft::SnapshotMeta>> {
    verified.await();
    TRY(out.snapshot, std::move(newest));
    return out.meta();
  };
  Result<store::log::Recovered> log = Error{};
  store::by_two(
      [&] {
        newest = snapshots.newest_valid();
        verified.raise();
        then();
      },
      [&] { log = store::log::recover_beside(env, directory, snapshot, options); });
  TRY(out.recovered, std::move(log));
  return out;
}

Result<bool> is_large(store::Env& env, const std::string& path) {
  TRY(const bool there, env.exists(path));
  if (!there) return false;
  TRY(const auto file, env.open(path, store::Open::read));
  TRY(const auto size, file->size());
  return size >= kLargeState;
}

// The log with the snapshots in `directory`, and the state database at `path`. They are read independently,
// and at the same time if the state is large.
struct Read {
  Result<Past> past;
  Result<StateMachine> state;
};

// The server cannot run without the state: if another program has it locked, wait for that program.
Result<StateMachine> open_state(const std::string& path, bool outline, StateMachine::Recent recent,
                                const core::Logger& logger) {
  return store::when_free(
      [&] { return outline ? StateMachine::open_outline(path, recent) : StateMachine::open(path, recent); },
      [&](const Error& error) {
        LOG(logger, warn,
            "another program has the state database locked: waiting for the lock before starting",
            {"path", path}, {"error", error});
      });
}

Result<Read> read(store::Env& env, const std::string& directory, const std::string& path,
                  store::snapshot::Snapshots& snapshots, store::log::LogOptions options, StateRead extent,
                  StateMachine::Recent recent, const core::Logger& logger) {
  Read out{Error{}, Error{}};
  TRY(const bool large, is_large(env, path));
  const bool outline = extent == StateRead::outline || (extent == StateRead::outline_if_large && large);
  const auto state = [&] { out.state = open_state(path, outline, recent, logger); };
  if (large) {
    out.past = read_past_by_two(env, directory, snapshots, options, state);
    return out;
  }
  out.past = read_past(env, directory, snapshots, options);
  if (!out.past.ok()) return out;
  TRY(const bool there, env.exists(path));
  if (!there) TRY(store::state::create_empty(env, path));
  state();
  return out;
}

// Returns the state that was read if it agrees with the log. Else rebuilds it from the snapshot, if there is
// one, and the log.
Result<StateMachine> agreeing(Result<StateMachine> machine, const Past& past, store::Env& env,
                              const std::string& path, StateMachine::Recent recent,
                              const core::Logger& logger) {
  auto& log = *past.recovered.log;
  if (machine.ok() && agrees(*machine, log, past.snapshot)) {
    if (machine->applied().index.value == 0 && log.last().index.value > 0)
      LOG(logger, info, "state database is built from the log", {"path", path},
          {"entries", log.last().index.value});
    return machine;
  }
  if (!machine.ok() && machine.error().code != Errc::corrupt) return machine;
  const auto why =
      !machine.ok() ? machine.error().detail
      : machine->applied().index.value == 0
          ? std::string("the state database is empty")
          : std::string(
                "the state database does not match the Raft log, or is older than the newest snapshot");
  LOG(logger, warn, "state database is rebuilt", {"path", path}, {"reason", why});
  machine = Error{};  // closes the file
  if (past.snapshot)
    TRY(store::state::recover_from_image(env, past.snapshot->path, path));
  else
    TRY(store::state::discard(env, path));
  auto rebuilt = open_state(path, false, recent, logger);
  if (rebuilt.ok() && !agrees(*rebuilt, log, past.snapshot))
    return Error{Errc::corrupt, path + ": cannot be rebuilt: the log begins after entry " +
                                    std::to_string(log.before_first().index.value) +
                                    " and there is no snapshot of it"};
  return rebuilt;
}

// Warns if this server is not in the newest configuration of its own log: either the log comes from another
// server, or this one was removed from its cluster. It will never lead.
void check_membership(const store::log::Recovered& recovered,
                      const std::optional<core::raft::SnapshotMeta>& snapshot, const core::ServerId& id,
                      const core::Logger& logger) {
  core::raft::Configuration newest;
  if (!recovered.configurations.empty())
    newest = recovered.configurations.back().configuration;
  else if (snapshot)
    newest = snapshot->configuration;
  const auto& peers = newest.peers;
  const bool member =
      std::any_of(peers.begin(), peers.end(), [&](const auto& peer) { return peer.id == id; });
  if (!peers.empty() && !member)
    LOG(logger, warn, "this server is not a member of the cluster whose log it holds", {"server_id", id});
}

}  // namespace

Result<Recovered> recover(store::Env& env, const std::string& directory, std::size_t tail_bytes,
                          core::Rng& rng, const core::Logger& logger, store::log::LogOptions log_options,
                          StateRead extent, StateMachine::Recent recent) {
  Recovered out;
  TRY(env.make_directories(directory));
  TRY(out.lock, env.lock(directory + "/lock"));
  TRY(out.id, own_id(env, directory, rng));
  TRY(auto snapshots,
      store::snapshot::Snapshots::open(env, directory + "/snapshots", store::state::check_image));
  out.state_path = directory + "/state.db";
  TRY(auto found, read(env, directory, out.state_path, snapshots, log_options, extent, recent, logger));
  for (const auto& sentence : snapshots.damaged())
    LOG(logger, warn, "skipped a snapshot", {"what", sentence});
  TRY(auto past, std::move(found.past));
  for (const auto& sentence : past.recovered.corrected)
    LOG(logger, warn, "log corrected", {"what", sentence});
  check_membership(past.recovered, past.meta(), out.id, logger);
  out.fresh = past.recovered.log->last().index.value == 0 && !past.snapshot;
  TRY(auto machine, agreeing(std::move(found.state), past, env, out.state_path, recent, logger));
  out.migrated =
      machine.migrated() || (past.snapshot && store::state::has_earlier_schema(past.snapshot->path));
  TRY(auto omitted, store::state::Omitted::read(env, directory));
  for (const auto& line : omitted.lines())
    LOG(logger, warn, "an entry of the log is left out", {"entry", line});
  machine.omit(std::move(omitted));
  TRY(out.raft, store::log::for_raft(past.recovered, past.meta(), machine.applied().index, tail_bytes));
  out.machine = std::make_unique<StateMachine>(std::move(machine));
  out.log = std::move(past.recovered.log);
  out.snapshots = std::make_unique<store::snapshot::Snapshots>(std::move(snapshots));
  return out;
}

}  // namespace agent::server
