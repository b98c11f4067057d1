// SPDX-License-Identifier: MPL-2.0
// Readers that have to wait: barriers until an index is applied, watches (blocking queries, clients'
// subscriptions) until something they watch changes or their time is up. A waiting reader costs one entry
// here and no thread.
#pragma once

#include <bitset>
#include <map>
#include <set>
#include <vector>

#include "core/base/containers/deadlines.h"
#include "core/model/log/change.h"
#include "core/server/commands/command.h"
#include "core/server/watch_key.h"

namespace core::server {

using Topics = std::bitset<256>;  // by the number of a Topic, which is one byte
inline bool is_watched(const Topics& topics, Topic topic) { return topics[static_cast<std::size_t>(topic)]; }

class Reads {
 public:
  // take_applied() returns the ticket once `index` is applied.
  void wait_applied(Ticket ticket, Index index);
  // Barriers that `applied` satisfies, in ticket order.
  std::vector<Ticket> take_applied(Index applied);

  // A ticket watches one key; a second call replaces the first.
  void watch(Ticket ticket, WatchKey key, Instant deadline);
  void drop(Ticket ticket);
  // Watches that these changes wake, in ticket order. Each fires once.
  std::vector<Ticket> take_woken(const std::vector<model::Change>& changes);
  std::vector<Ticket> take_expired(Instant now);
  // For a key that no change touches by itself.
  std::vector<Ticket> take_watching(const WatchKey& key);
  std::optional<Instant> next_deadline() const { return deadlines_.next(); }
  // All watches, woken early because the state was replaced or leadership was lost.
  std::vector<Ticket> take_all();
  std::size_t watching() const { return keys_.size(); }

 private:
  void forget(Ticket ticket);
  Topics watched_topics() const;

  std::set<std::pair<Index, Ticket>> barriers_;
  std::map<WatchKey, std::set<Ticket>> watches_;
  std::map<Ticket, WatchKey> keys_;
  Deadlines<Ticket> deadlines_;
};

// The keys of these topics that a change touches.
std::vector<WatchKey> touched(const model::Change& change, const Topics& topics = Topics().set());

}  // namespace core::server
