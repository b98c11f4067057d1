// SPDX-License-Identifier: MPL-2.0
// Checks the safety properties in figure 3 of the Raft paper, for a whole cluster and its whole history.
// Keeps a description of the first violation.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "tests/support/raft/disk.h"

namespace test {

class RaftChecker {
 public:
  // Log Matching: a (term, index) always stands for the same entry with the same entries before it, on all
  // servers.
  void appended(const core::raft::Entry& entry);
  // Election Safety and Leader Completeness. `log`: the new leader's whole log.
  void became_leader(core::Term term, const core::ServerId& id, const RaftDisk& log);
  // State Machine Safety: all servers apply the same entries in the same order.
  void committed(const core::ServerId& by, const core::raft::Entry& entry);
  void installed(const core::ServerId& by, const core::raft::SnapshotMeta& snapshot);
  // Linearizable reads: `floor` was the newest committed index on any server when the read was requested.
  void read(const core::ServerId& by, core::Index index, core::Index floor);
  void complain(std::string what);

  // history()[i] has index i+1.
  const std::vector<core::raft::Entry>& history() const { return history_; }
  core::Index newest() const { return core::Index{history_.size()}; }
  // Empty if nothing was violated.
  const std::string& broken() const { return broken_; }

 private:
  std::map<core::raft::EntryId, core::Digest> digests_;
  std::map<core::Term, core::ServerId> leaders_;
  std::vector<core::raft::Entry> history_;
  std::string broken_;
};

}  // namespace test
