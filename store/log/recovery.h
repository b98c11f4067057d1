// SPDX-License-Identifier: MPL-2.0
// Opens the log in a server's directory so that it can be appended to, or returns an error with file and
// offset.
//
// Corrects what a crash can leave behind, without losing an acknowledged entry: it cuts off a torn last
// batch, removes unfinished files and void segments, and rewrites a damaged hard state slot from the other
// one. For any other damage it returns Errc::corrupt and changes nothing. The caller must hold the
// directory's lock.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/raft/raft.h"
#include "store/log/raft_log.h"

namespace store::log {

using core::raft::Configuration;
using core::raft::SnapshotMeta;

struct ConfigurationEntry {
  Index index;
  Configuration configuration;
};

struct Recovered {
  std::unique_ptr<RaftLog> log;
  std::vector<core::raft::TermRun> terms;          // of all entries in the log
  std::vector<ConfigurationEntry> configurations;  // all that are in the log, in order
  std::vector<std::string> corrected;              // one sentence for each thing a crash left behind
};

// Opens the log in `directory`, or creates one if there is neither a log nor a hard state. `snapshot` is the
// newest valid one: a log that ends before it, or contradicts it, is reset to start after it.
Result<Recovered> recover(Env& env, const std::string& directory, const std::optional<SnapshotMeta>& snapshot,
                          LogOptions options = {});

// The same while another thread verifies the snapshots. `snapshot` is called once the log has been read, and
// may wait for that thread.
using AwaitSnapshot = std::function<Result<std::optional<SnapshotMeta>>()>;
Result<Recovered> recover_beside(Env& env, const std::string& directory, const AwaitSnapshot& snapshot,
                                 LogOptions options);

// The state that Raft starts with. It has about the last `tail_bytes` of the log in memory, and all entries
// that are not applied yet.
// REQUIRES: `recovered` was returned by recover() for the same snapshot; `applied` is neither after the log's
// end nor before the snapshot.
Result<core::raft::Recovered> for_raft(const Recovered& recovered,
                                       const std::optional<SnapshotMeta>& snapshot, Index applied,
                                       std::uint64_t tail_bytes);

}  // namespace store::log
