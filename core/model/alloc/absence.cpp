// SPDX-License-Identifier: MPL-2.0
#include "core/model/alloc/absence.h"

#include <algorithm>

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

Absence absence(const Allocation& alloc) {
  const auto* group = alloc.job ? alloc.job->group(alloc.task_group) : nullptr;
  return group == nullptr ? Absence{} : absence(*group);
}

std::optional<WallTime> lost_at(const Absence& absence, const Node& node) {
  const auto since = node.status_updated_at;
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
