// SPDX-License-Identifier: MPL-2.0
// The resources in use on each host while one plan is made: the fleet's use, less what is released, plus what
// it has placed so far. Ports, cores and devices are indexed only for hosts that placements consider.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "core/sched/fleet/fleet.h"

namespace core::sched {

// The indexes of hosts that were looked up, and for the other hosts what changed meanwhile.
template <class Index, class Taken>
class ByHost {
 public:
  template <class Make>
  const Index& look_up(HostIndex host, Make&& make) {
    if (const auto known = indexes_.find(host); known != indexes_.end()) return known->second;
    auto& index = indexes_.emplace(host, make()).first->second;
    const auto released = released_.equal_range(host);
    for (auto at = released.first; at != released.second; ++at) index.remove(*at->second);
    released_.erase(released.first, released.second);
    const auto taken = taken_.equal_range(host);
    for (auto at = taken.first; at != taken.second; ++at) index.add(at->second);
    taken_.erase(taken.first, taken.second);
    return index;
  }
  void release(HostIndex host, const model::Allocation& alloc) {
    if (const auto known = indexes_.find(host); known != indexes_.end())
      known->second.remove(alloc);
    else
      released_.emplace(host, &alloc);
  }
  void restore(HostIndex host, const model::Allocation& alloc) {
    if (const auto known = indexes_.find(host); known != indexes_.end()) return known->second.add(alloc);
    const auto released = released_.equal_range(host);
    for (auto at = released.first; at != released.second; ++at)
      if (at->second == &alloc) {
        released_.erase(at);
        return;
      }
  }
  void take(HostIndex host, const Taken& taken) {
    if (taken.empty()) return;
    if (const auto known = indexes_.find(host); known != indexes_.end())
      known->second.add(taken);
    else
      taken_.emplace(host, taken);
  }

 private:
  std::map<HostIndex, Index> indexes_;
  std::multimap<HostIndex, const model::Allocation*> released_;
  std::multimap<HostIndex, Taken> taken_;
};

class Occupancy {
 public:
  explicit Occupancy(const Fleet& fleet);

  const model::Amount& used(HostIndex host) const {
    return position_[host] == kUnchanged ? fleet_.used(host) : used_[position_[host]];
  }
  // Every host whose use changed, in order. The list only grows, so a cache only has to read what is new.
  const std::vector<HostIndex>& changes() const { return changes_; }
  const PortIndex& ports(HostIndex host);
  const HoldIndex& holds(HostIndex host);

  // release() frees the room of an allocation that runs there, restore() takes that back.
  void release(HostIndex host, const model::Allocation& alloc);
  void restore(HostIndex host, const model::Allocation& alloc);
  // The same for allocations that share `amount` of room.
  void release(HostIndex host, const std::vector<const model::Allocation*>& allocs,
               const model::Amount& amount);
  void restore(HostIndex host, const std::vector<const model::Allocation*>& allocs,
               const model::Amount& amount);
  void take(HostIndex host, const model::Amount& amount, const Networks& networks,
            const model::Holdings& held);

 private:
  static constexpr auto kUnchanged = ~std::uint32_t{0};
  model::Amount& change(HostIndex host);

  const Fleet& fleet_;
  std::vector<model::Amount> used_;      // only of the hosts that changed
  std::vector<std::uint32_t> position_;  // in used_, by host
  std::vector<HostIndex> changes_;
  ByHost<PortIndex, Networks> ports_;
  ByHost<HoldIndex, model::Holdings> holds_;
};

}  // namespace core::sched
