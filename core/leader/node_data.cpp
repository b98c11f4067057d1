// SPDX-License-Identifier: MPL-2.0
#include "core/leader/node_data.h"

#include <algorithm>
#include <utility>

#include "core/base/feature.h"
#include "core/leader/feature_table.h"
#include "core/model/alloc/hand_over.h"
#include "core/model/volume/dynamic_host_volume.h"

namespace core::leader {
namespace {

bool stores_data_on(const model::Node& node, const model::Allocation& alloc, const model::TaskGroup& group) {
  if (group.ephemeral_disk && (group.ephemeral_disk->sticky || group.ephemeral_disk->migrate)) return true;
  return std::ranges::any_of(group.volumes, [&](const auto& one) {
    const auto& request = one.second;
    if (!model::asks_for_host(request) || request.read_only) return false;
    const auto volume = node.host_volumes.find(model::volume_source_of(request, alloc.name));
    return volume != node.host_volumes.end() && volume->second.id.empty() && !volume->second.read_only;
  });
}

}  // namespace

bool is_current_instance(const model::StateView& view, const model::Allocation& alloc) {
  const auto job = view.job(alloc.job_key());
  if (!job || job->stop || job->everywhere(alloc.task_group)) return false;
  if (!alloc.terminal()) return true;
  const auto* group = job->group(alloc.task_group);
  if (group == nullptr || !alloc.next_allocation->empty()) return false;
  if (job->ends() && (job->status == model::JobStatus::dead ||
                      (alloc.client_status == model::ClientStatus::complete && !alloc.server_terminal())))
    return false;
  if (std::cmp_greater_equal(model::name_index(alloc.name).value_or(0), group->count.value_or(1)))
    return false;
  return std::ranges::none_of(view.allocs_of(alloc.job_key()), [&](const model::AllocPtr& other) {
    return other->name == alloc.name && other->create_index > alloc.create_index;
  });
}

bool has_left_data_on_node(const model::StateView& view, const model::Allocation& alloc) {
  const auto node = view.node(alloc.node_id);
  const auto* group = alloc.job ? alloc.job->group(alloc.task_group) : nullptr;
  return node && group != nullptr && (node->away() || model::had_to_go(alloc)) &&
         stores_data_on(*node, alloc, *group) && is_current_instance(view, alloc);
}

bool has_unsettled_data(const model::StateView& view, const NodeId& node) {
  return any_hook(&Feature::leader, &FeatureTable::has_unsettled_data, view, node) ||
         std::ranges::any_of(view.allocs_on(node), [&](const model::AllocPtr& alloc) {
           return has_left_data_on_node(view, *alloc);
         });
}

}  // namespace core::leader
