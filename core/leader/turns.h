// SPDX-License-Identifier: MPL-2.0
// Which allocations of a task group may restart now because their templates have changed: as many at a time
// as the group's `update` block allows. An allocation asks every few seconds, while it waits and until it
// works again. So the leader needs no record, and a new one learns of all turns in time.
#pragma once

#include <map>

#include "core/model/view.h"

namespace core::leader {

class Turns {
 public:
  // How long a turn lasts after the last time its allocation asked.
  static constexpr Duration kLast = 15s;

  Turns() = default;
  // For a new leader: gives no new turns until the present holders have asked again.
  explicit Turns(Instant now) : open_at_(now + kLast) {}

  // `has_one`: an earlier answer gave the allocation its turn, which is not over yet. Errc::conflict: not
  // now.
  Status take(const model::StateView& view, const model::Allocation& alloc, bool has_one, Instant now);
  // For the time in which the leader could not be asked.
  void prolong(Duration by) {
    for (auto& [alloc, until] : until_) until += by;
  }
  void end(const AllocId& alloc) { until_.erase(alloc); }

 private:
  Instant open_at_{};
  std::map<AllocId, Instant> until_;
};

}  // namespace core::leader
