// SPDX-License-Identifier: MPL-2.0
#include "core/features/maintenance/server/node_work.h"

#include <algorithm>
#include <set>

#include "core/features/ingress/requested_routes.h"
#include "core/features/volumes/model/standby.h"
#include "core/features/volumes/moves/planning.h"
#include "core/sched/rebalance.h"
#include "core/sched/scheduler.h"

namespace core::maintenance {
namespace {

bool is_routed(const model::Job& job, const model::TaskGroup& group) {
  auto alone = job;
  alone.groups = {group};
  return ingress::asks_for_ingress(alone);
}

const model::TaskGroup* service_group(const model::StateView& view, const model::Allocation& alloc,
                                      model::JobPtr& job) {
  job = view.job(alloc.job_key());
  const auto* group =
      job && job->type == model::JobType::service && !job->stop ? job->group(alloc.task_group) : nullptr;
  return group != nullptr && !group->every_node && alloc.client_status == model::ClientStatus::running
             ? group
             : nullptr;
}

std::vector<model::VolumeMove> moves_to_standbys(const model::StateView& view, const NodeId& node, Rng& rng) {
  std::vector<model::VolumeMove> out;
  view.each<model::DynamicHostVolume>([&](const model::DynamicHostVolume& volume) {
    const auto* standby = volume.node == node ? model::usable_standby(view, volume) : nullptr;
    if (standby == nullptr || !model::is_awaited(view, *standby) ||
        std::ranges::any_of(out, [&](const auto& move) { return move.has_volume(volume.id); }))
      return;
    if (auto move = server::plan_volume_move(view, volume, standby->node, rng); move.ok())
      out.push_back(std::move(*move));
  });
  return out;
}

bool runs_elsewhere(const model::StateView& view, const model::Allocation& alloc) {
  return std::ranges::any_of(
      view.pick_of(alloc.job_key(), model::is_live), [&](const model::AllocPtr& other) {
        return other->task_group == alloc.task_group && other->node_id != alloc.node_id &&
               other->client_status == model::ClientStatus::running;
      });
}

}  // namespace

std::string service_name(const model::Allocation& alloc) {
  return alloc.job_id.text + "." + alloc.task_group;
}

NodeWork work_on(const model::StateView& view, const NodeId& node, Rng& rng) {
  NodeWork out{.volumes = moves_to_standbys(view, node, rng)};
  std::vector<model::AllocPtr> services, routed;
  for (const auto& alloc : view.pick_on(node, model::is_live)) {
    model::JobPtr job;
    const auto* group = service_group(view, *alloc, job);
    if (job && job->ends()) out.interrupted.push_back(alloc);
    if (group == nullptr) continue;
    services.push_back(alloc);
    if (sched::may_surge(*group) && !alloc->is_canary() && is_routed(*job, *group)) routed.push_back(alloc);
  }
  const auto options = sched::options_of(model::scheduler_config(view, model::default_scheduler_config()));
  for (auto& move : sched::move_elsewhere(view, routed, options, rng))
    out.instances.push_back(std::move(move.alloc));
  std::set<std::pair<model::JobKey, std::string>> settled;
  for (const auto& alloc : out.instances) settled.emplace(alloc->job_key(), alloc->task_group);
  for (const auto& alloc : services)
    if (settled.emplace(alloc->job_key(), alloc->task_group).second && !runs_elsewhere(view, *alloc) &&
        std::ranges::none_of(out.volumes, [&](const auto& move) { return move.is_used_by(*alloc); }))
      out.pausing.push_back(alloc);
  return out;
}

}  // namespace core::maintenance
