// SPDX-License-Identifier: MPL-2.0
// Records what the cluster has promised: every entry that a server reported as committed, every answer that a
// user received, and the leader of each term. Fails the run if a server contradicts that later.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/model/settings/epochs.h"
#include "core/raft/types.h"
#include "core/server/types.h"
#include "tests/sim/world.h"

namespace sim {

class Ledger {
 public:
  explicit Ledger(World& world) : world_(world) {}

  // The server's log is durable up to this entry.
  void on_saved(const core::ServerId& server, core::raft::EntryId last);
  // I2, I3: at each index all servers commit the same entry, and only after a majority has saved it.
  void on_committed(const core::ServerId& server, const std::vector<core::raft::Entry>& entries);
  // I1: each term has at most one leader.
  void on_leader(const core::ServerId& server, core::Term term);
  // A request takes effect once: its first entry determines the outcome, and later entries with the same
  // request change nothing.
  void on_applied(const core::ServerId& server, const core::server::AppliedEntry& applied,
                  const std::vector<core::model::Change>& batch);
  // I4, I6: the request's entry is at the index that the answer contained. An id that is not set stands for
  // any entry without one.
  void on_acknowledged(const core::RequestId& request, core::Index index);

  // Clients number their reports. A report has no request id, so nothing would recognise it the second time:
  // it must be in the log once at most.
  static std::string report_name(std::uint64_t number) { return "report " + std::to_string(number); }

  // I5: a read sees everything that was acknowledged or read before it was requested. Call read_floor() when
  // requesting the read, and pass it on with the index of the state that answers.
  core::Index read_floor() const { return seen_; }
  void on_read(const core::ServerId& server, core::Index floor, core::Index answered);
  // All faults have ended. Soon after this, no server may lose its leader any more.
  void on_calm() { calm_since_ = world_.now(); }
  // Faults begin again.
  void on_trouble() { calm_since_.reset(); }
  void on_leader_lost(const core::ServerId& server);

  // All committed entries, in order from the first.
  const std::vector<core::raft::Entry>& entries() const { return entries_; }
  std::uint64_t acknowledged() const { return acknowledged_; }
  std::uint64_t reads() const { return reads_; }
  // When a server last applied the restore of a snapshot. What was promised before it no longer holds.
  std::optional<core::Instant> restored_at() const { return restored_at_; }
  // Entries whose request was in the log already.
  std::uint64_t repeated() const { return repeated_; }

 private:
  World& world_;
  std::vector<core::raft::Entry> entries_;
  std::map<core::Term, core::ServerId> leaders_;
  std::map<core::RequestId, std::set<core::Index>> committed_;  // the entries of each request
  std::map<core::ServerId, core::raft::EntryId> saved_;         // the newest that each log has ever had
  std::size_t voters_ = 0;                                      // of the last committed configuration
  core::model::Epochs epochs_;
  std::optional<core::Instant> restored_at_;
  // The first entry of the request in the epoch of `entry`: a restore forgets all requests.
  core::Index first_of(const core::RequestId& request, core::Index entry) const;
  void on_restored(const core::server::AppliedEntry& applied);
  void check_saved(const core::raft::Entry& entry);
  void on_report(const core::raft::Entry& entry);

  std::set<std::string> reports_;  // names of those that were committed
  std::uint64_t acknowledged_ = 0, repeated_ = 0, reads_ = 0;
  core::Index seen_;  // the newest entry in any answer
  std::optional<core::Instant> calm_since_;
};

}  // namespace sim
