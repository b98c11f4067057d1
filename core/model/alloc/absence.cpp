// SPDX-License-Identifier: MPL-2.0
#include "core/model/alloc/absence.h"

#include <algorithm>

#include "core/base/limits/lost_machines.h"
#include "core/model/job/properties.h"

namespace core::model {

// Combines both spellings as Nomad 1.8 servers do: the older keys apply where the disconnect block has no
// value.
Absence absence(const TaskGroup& group) {
  const auto block = group.disconnect.value_or(Disconnect{});
  Absence out;
  out.lost_after = block.lost_after > Duration::zero() ? block.lost_after
                                                       : group.max_client_disconnect.value_or(Duration{});
  out.stop_after =
      block.stop_on_client_after ? block.stop_on_client_after : group.stop_after_client_disconnect;
  out.replace = block.replace.value_or(!group.prevent_reschedule_on_lost);
  out.stays = from_word<Stays>(block.reconcile).value_or(Stays::best_score);
  return out;
}

bool has_nodes_address(const Allocation& alloc) {
  const auto* group =
      alloc.job && properties_of(*alloc.job).awaits_reboot ? alloc.job->group(alloc.task_group) : nullptr;
  return group != nullptr && !group->every_node &&
         std::ranges::any_of(group->networks, [](const NetworkResource& network) {
           return !network.reserved_ports.empty() ||
                  std::ranges::any_of(network.dynamic_ports, &Port::publish);
         });
}

Absence absence(const Allocation& alloc) {
  const auto* group = alloc.job ? alloc.job->group(alloc.task_group) : nullptr;
  if (group == nullptr) return {};
  auto out = absence(*group);
  out.awaits_reboot = !group->disconnect && !out.forgives() && !out.stop_after &&
                      !alloc.desired_transition.migrate.value_or(false) && has_nodes_address(alloc);
  if (out.awaits_reboot) out.replace = false;
  return out;
}

std::optional<WallTime> lost_at(const Absence& absence, const Node& node) {
  const auto since = node.status_updated_at;
  if (absence.awaits_reboot) return since + limits::kRebootAwaited;
  if (absence.lost_after > Duration::zero())
    return node.status == NodeStatus::disconnected ? since + absence.lost_after : since;
  return absence.replace ? std::optional(since) : std::nullopt;
}

bool may_return(const Allocation& alloc) {
  if (alloc.server_terminal()) return false;
  return alloc.client_status == ClientStatus::running || alloc.client_status == ClientStatus::unknown;
}

bool awaits_reports(const std::vector<AllocPtr>& on_node) {
  return std::any_of(on_node.begin(), on_node.end(), [](const AllocPtr& alloc) {
    return alloc->client_status == ClientStatus::unknown && !alloc->server_terminal();
  });
}

}  // namespace core::model
