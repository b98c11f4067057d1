// SPDX-License-Identifier: MPL-2.0
#include "core/server/cluster/restore_plan.h"

#include <algorithm>
#include <set>
#include <tuple>

#include "core/model/settings/restore_roll.h"

namespace core::server {
namespace {

RestorePlan::Line plan_line(const model::Allocation& alloc, const model::Node& node) {
  const auto* group = alloc.job ? alloc.job->group(alloc.task_group) : nullptr;
  return {.alloc = alloc.id,
          .ns = alloc.ns,
          .name = alloc.name,
          .node = node.name,
          .keeps_disk = group != nullptr && group->ephemeral_disk &&
                        (group->ephemeral_disk->sticky || group->ephemeral_disk->migrate),
          .volume = model::exclusive_csi_volume(alloc)};
}

bool is_live_in(const model::StateView* view, const AllocId& id) {
  const auto alloc = view != nullptr ? view->alloc(id) : nullptr;
  return alloc && !alloc->terminal();
}

}  // namespace

RestorePlan plan_restore(const model::StateView* current, const model::StateView& snapshot) {
  RestorePlan plan;
  snapshot.each_node([&](const model::NodePtr& node) {
    if (current == nullptr || !current->node(node->id)) plan.unknown.push_back(node->name);
    for (const auto& alloc : snapshot.pick_on(node->id, model::is_live)) {
      if (is_live_in(current, alloc->id))
        ++plan.unchanged;
      else
        plan.start.push_back(plan_line(*alloc, *node));
    }
  });
  if (current != nullptr)
    current->each_node([&](const model::NodePtr& node) {
      for (const auto& alloc : current->pick_on(node->id, model::is_live))
        if (!is_live_in(&snapshot, alloc->id)) plan.stop.push_back(plan_line(*alloc, *node));
    });
  for (auto* lines : {&plan.stop, &plan.start})
    std::ranges::sort(*lines, {}, [](const auto& line) { return std::tie(line.ns, line.name, line.alloc); });
  std::ranges::sort(plan.unknown);
  return plan;
}

std::uint64_t unreadable_variables(const model::StateView& view,
                                   const std::function<bool(const model::RootKey&)>& opens) {
  std::set<std::string> open;
  for (const auto& key : view.root_keys())
    if (opens(*key)) open.insert(key->id);
  std::uint64_t count = 0;
  view.each_variable([&](const model::VariablePtr& variable) {
    if (!open.contains(variable->sealed.key_id)) ++count;
  });
  return count;
}

}  // namespace core::server
