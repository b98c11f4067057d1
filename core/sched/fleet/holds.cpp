// SPDX-License-Identifier: MPL-2.0
#include "core/sched/fleet/holds.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "core/sched/rules/devices.h"

namespace core::sched {

bool asks_to_hold(const model::PlanGroup& group) {
  return std::any_of(group.tasks.begin(), group.tasks.end(),
                     [](const auto& item) { return item.second.cores > 0 || item.second.devices.filled(); });
}

HoldIndex::HoldIndex(const model::Node& node)
    : offered_(node.cores), core_mhz_(model::core_mhz(node)), devices_(node.devices) {}

template <class Visit>
void HoldIndex::each_device(const model::Held& held, Visit&& visit) {
  for (const auto& group : held.devices)
    for (const auto& id : group.ids) visit(DeviceKey{group.vendor, group.type, group.name, id});
}

void HoldIndex::add(const model::Holdings& held) {
  for (const auto& [task, own] : held) {
    taken_ = taken_.with(own.cores);
    each_device(own, [&](DeviceKey key) { taken_devices_.insert(std::move(key)); });
  }
}

void HoldIndex::remove(const model::Allocation& alloc) {
  for (const auto& [task, own] : *alloc.held) {
    taken_ = taken_.without(own.cores);
    each_device(own, [&](const DeviceKey& key) { taken_devices_.erase(key); });
  }
}

bool HoldIndex::collides(const model::Holdings& held) const {
  auto taken = taken_;
  auto devices = taken_devices_;
  bool free = true;
  for (const auto& [task, own] : held) {
    free = free && !taken.meets(own.cores);
    taken = taken.with(own.cores);
    each_device(own, [&](DeviceKey key) { free = devices.insert(std::move(key)).second && free; });
  }
  return !free;
}

Result<model::HeldDevices> HoldIndex::offer(const model::DeviceRequest& asked) const {
  const DeviceMatcher wanted(asked);
  std::optional<std::pair<double, model::HeldDevices>> best;
  for (const auto& group : devices_) {
    if (!wanted.accepts(group)) continue;
    model::HeldDevices found{.vendor = group.vendor, .type = group.type, .name = group.name, .ids = {}};
    for (const auto& device : group.devices)
      if (device.healthy && static_cast<std::int64_t>(found.ids.size()) < wanted.count() &&
          !taken_devices_.contains({group.vendor, group.type, group.name, device.id}))
        found.ids.push_back(device.id);
    if (static_cast<std::int64_t>(found.ids.size()) < wanted.count()) continue;
    const auto score = wanted.score(group);
    if (!best || score > best->first) best.emplace(score, std::move(found));
  }
  if (!best) return Error{Errc::rejected, "devices: no devices match request"};
  return std::move(best->second);
}

Result<model::Held> HoldIndex::offer(const model::Resources& asked) const {
  model::Held out;
  const auto free = offered_.without(taken_).list();
  if (asked.cores > static_cast<std::int64_t>(free.size())) return Error{Errc::rejected, "cores"};
  out.cores = model::CoreSet({free.begin(), free.begin() + std::max<std::int64_t>(asked.cores, 0)});
  out.cpu = static_cast<std::int64_t>(out.cores.size()) * core_mhz_;
  TRY(const auto requests, model::device_requests(asked));
  auto trial = *this;
  for (const auto& request : requests) {
    TRY(auto devices, trial.offer(request));
    model::Held one;
    one.devices.push_back(devices);
    trial.add({{"", std::move(one)}});
    out.devices.push_back(std::move(devices));
  }
  return out;
}

Result<model::Holdings> HoldIndex::offer(const model::PlanGroup& asked) const {
  model::Holdings out;
  auto trial = *this;
  for (const auto& [task, resources] : asked.tasks) {
    if (resources.cores <= 0 && !resources.devices.filled()) continue;
    TRY(auto held, trial.offer(resources));
    trial.add({{task, held}});
    out.emplace(task, std::move(held));
  }
  return out;
}

}  // namespace core::sched
