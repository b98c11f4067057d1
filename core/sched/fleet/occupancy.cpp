// SPDX-License-Identifier: MPL-2.0
#include "core/sched/fleet/occupancy.h"

namespace core::sched {

Occupancy::Occupancy(const Fleet& fleet) : fleet_(fleet), position_(fleet.hosts().size(), kUnchanged) {}

model::Amount& Occupancy::change(HostIndex host) {
  changes_.push_back(host);
  if (position_[host] == kUnchanged) {
    position_[host] = static_cast<std::uint32_t>(used_.size());
    used_.push_back(fleet_.used(host));
  }
  return used_[position_[host]];
}

const PortIndex& Occupancy::ports(HostIndex host) {
  return ports_.look_up(host, [&] { return fleet_.ports(host); });
}

const HoldIndex& Occupancy::holds(HostIndex host) {
  return holds_.look_up(host, [&] { return fleet_.holds(host); });
}

void Occupancy::release(HostIndex host, const model::Allocation& alloc) {
  release(host, {&alloc}, model::amount(alloc));
}

void Occupancy::release(HostIndex host, const std::vector<const model::Allocation*>& allocs,
                        const model::Amount& amount) {
  change(host) -= amount;
  for (const auto* alloc : allocs) {
    ports_.release(host, *alloc);
    if (!alloc->held.empty()) holds_.release(host, *alloc);
  }
}

void Occupancy::restore(HostIndex host, const model::Allocation& alloc) {
  restore(host, {&alloc}, model::amount(alloc));
}

void Occupancy::restore(HostIndex host, const std::vector<const model::Allocation*>& allocs,
                        const model::Amount& amount) {
  change(host) += amount;
  for (const auto* alloc : allocs) {
    ports_.restore(host, *alloc);
    if (!alloc->held.empty()) holds_.restore(host, *alloc);
  }
}

void Occupancy::take(HostIndex host, const model::Amount& amount, const Networks& networks,
                     const model::Holdings& held) {
  change(host) += amount;
  ports_.take(host, networks);
  holds_.take(host, held);
}

}  // namespace core::sched
