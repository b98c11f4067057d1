// SPDX-License-Identifier: MPL-2.0
#include "core/features/network/client/names/routed_drains.h"

#include "core/base/limits/cluster_names.h"
#include "core/features/network/model/member.h"
#include "core/model/alloc/stopping/stop_time.h"
#include "core/model/cluster/stopping.h"
#include "core/model/network/routed_ports.h"

namespace core::client::names {

// A group that stops itself when its node is disconnected is not drained: the servers rely on
// the time by which it has ended.
bool drains_for_ingress(const model::Allocation& alloc) {
  const auto* group = alloc.job ? alloc.job->group(alloc.task_group) : nullptr;
  return group != nullptr && group->shutdown_delay != 0s &&
         !model::routed_services(*group, alloc.is_canary()).empty() && !model::time_to_end_unheard(alloc);
}

std::optional<std::set<std::int64_t>> ports_on_host(const model::Allocation& alloc) {
  for (const auto& network : alloc.shared->networks)
    if (!network.mode.empty() && network.mode != model::NetworkMode::host) return std::nullopt;
  std::set<std::int64_t> out;
  model::each_held_port(alloc, [&](const std::string&, const model::Port& port) { out.insert(port.value); });
  return out;
}

void RoutedDrains::see(const AllocId& id, const model::AllocPtr& stopping, Instant now) {
  if (!stopping || model::cluster_network_of(*stopping) != nullptr || !drains_for_ingress(*stopping)) {
    stopping_.erase(id);
    looks_.erase(id);
  } else if (stopping_.insert(id).second) {
    looks_.set(id, now + limits::kDrainMin);
  }
}

bool RoutedDrains::is_drained(const AllocId& id, bool busy, Instant now) {
  constexpr Duration kApart = 500ms;
  if (!stopping_.contains(id)) return false;
  if (busy) looks_.set(id, now + kApart);
  return !busy;
}

}  // namespace core::client::names
