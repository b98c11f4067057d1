// SPDX-License-Identifier: MPL-2.0
// Opens a server's data directory at start: recovers the log, opens the state database and makes sure that
// they agree. The state is derived data: if it is missing, damaged or of another history, it is rebuilt from
// the newest snapshot and the log. A damaged log is an error that names file and offset.
#pragma once

#include <memory>
#include <string>

#include "core/base/log.h"
#include "core/raft/raft.h"
#include "store/env.h"
#include "store/log/raft_log.h"
#include "store/snapshot/snapshots.h"
#include "store/state/state_machine.h"

namespace agent::server {

struct Recovered {
  std::unique_ptr<store::Lock> lock;  // of the directory; held while the server runs
  core::ServerId id;                  // chosen at random for a new directory, then kept
  bool fresh = false;                 // the directory holds no entries and no snapshot
  bool migrated = false;              // the state or its newest snapshot had the tables of an earlier release
  std::unique_ptr<store::log::RaftLog> log;
  std::unique_ptr<store::state::StateMachine> machine;
  std::unique_ptr<store::snapshot::Snapshots> snapshots;
  core::raft::Recovered raft;
  std::string state_path;
};

// How much of the state is read. If it is only an outline, the caller must call StateMachine::load().
enum class StateRead { whole, outline_if_large, outline };

// The id of the server that this directory belongs to. Errors: not_found, corrupt.
core::Result<core::ServerId> read_id(store::Env& env, const std::string& directory);

// Errors: in_use (another agent uses the directory), corrupt (the log, see above), permission, no_space, io.
core::Result<Recovered> recover(store::Env& env, const std::string& directory, std::size_t tail_bytes,
                                core::Rng& rng, const core::Logger& logger,
                                store::log::LogOptions log_options = {}, StateRead extent = StateRead::whole,
                                store::state::StateMachine::Recent recent = {});

}  // namespace agent::server
