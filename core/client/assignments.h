// SPDX-License-Identifier: MPL-2.0
// The allocations that the servers have assigned to this node. A list older than one already seen comes
// from a server that lags behind, and is ignored. Finds which allocations to fetch and which ones the
// servers no longer know.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "core/base/backoff.h"
#include "core/base/rng.h"
#include "core/client/io.h"

namespace core::client {

class Assignments {
 public:
  Assignments(Rng rng, SeenSaved seen) : rng_(rng), seen_(std::move(seen)) {}

  // Sets the cluster that the assignments come from. Indexes of another cluster start again, so what is
  // known is forgotten. True if seen() has changed.
  bool on_cluster(const std::string& cluster_id);
  // False if the list is older than one already seen.
  bool on_assigned(Assigned in);
  // Takes a fetched allocation. False if it is older than the one listed, which will be fetched again, or
  // if it is known already.
  bool accept(const model::Allocation& alloc);
  // `accepted`: how many of the answers were new. If none was, the server lags behind, and the next fetch
  // waits.
  void on_fetched(std::size_t accepted, Now now);
  void on_fetch_failed(Now now);
  void on_watch_ended(Now now);
  // A server has answered, so a watch that ended during an outage is begun again without more delay.
  void on_heard(Now now) { watch_at_ = std::min(watch_at_, now.at + 1s); }
  // The version of an allocation that an earlier agent acted on.
  void restore(const AllocId& alloc, Index index) { known_[alloc] = index; }
  void forget(const AllocId& alloc) { known_.erase(alloc); }

  void wake(Now now, bool registered, std::vector<Request>& send);
  std::optional<Instant> next_deadline(bool registered) const;

  // The servers may have lost changes that this node has seen: all allocations are fetched again.
  void doubt();
  // Is it on the newest list, in a version that is known here?
  bool confirmed(const AllocId& alloc) const;
  // Is it still on the newest list? REQUIRES: contacted().
  bool listed(const AllocId& alloc) const { return listed_.contains(alloc); }
  // A list has been seen since this agent started.
  bool contacted() const { return contacted_; }
  const SeenSaved& seen() const { return seen_; }
  bool fetching() const { return fetching_; }

 private:
  void find_missing();

  Rng rng_;
  SeenSaved seen_;
  std::map<AllocId, Index> listed_;
  std::map<AllocId, Index> known_;  // AllocModifyIndex of what we act on, or chose not to act on
  std::set<AllocId> missing_;       // listed newer than known, or doubted
  std::set<AllocId> doubted_;
  bool contacted_ = false;
  bool watching_ = false;
  bool fetching_ = false;
  Backoff watch_retry_{1s, 1min}, fetch_retry_{1s, 1min};
  Instant watch_at_ = Instant::min();
  Instant fetch_at_ = Instant::min();
};

}  // namespace core::client
