// SPDX-License-Identifier: MPL-2.0
// The subjects that a duty has to look at again, given out in rotation under a rate limit. A look reads all
// allocations of a job or a node, and each of their reports asks for another.
#pragma once

#include <optional>
#include <set>
#include <utility>

#include "core/base/time.h"

namespace core::leader {

template <class Key>
class PacedSet {
 public:
  // So many allocations can be read without a pause.
  static constexpr std::int64_t kBurst = 4000;

  // `pace`: the pause for each further allocation.
  explicit PacedSet(Duration pace) : pace_(pace) {}

  void insert(Key key) { keys_.insert(std::move(key)); }
  void erase(const Key& key) { keys_.erase(key); }
  bool contains(const Key& key) const { return keys_.contains(key); }
  bool empty() const { return keys_.empty(); }

  // No value if the set is empty, or the rate limit is reached.
  std::optional<Key> take(Instant now);
  // Counts the allocations that the look at a subject has read.
  void charge(std::size_t allocs) { paid_at_ += pace_ * static_cast<std::int64_t>(allocs); }
  std::optional<Instant> next_deadline() const { return last_ ? std::optional(paid_at_) : std::nullopt; }

 private:
  Duration pace_;
  std::set<Key> keys_;
  std::optional<Key> last_;           // stays set while the rate limit holds
  Instant paid_at_ = Instant::min();  // when the pauses for all looks so far are over
};

}  // namespace core::leader
