// SPDX-License-Identifier: MPL-2.0
// Allocations whose node is away: for how long they wait for it.
#include <map>

#include "core/base/limits/lost_machines.h"
#include "core/model/alloc/absence.h"
#include "core/sched/reconcile/reconcile.h"

namespace core::sched {
namespace {

void await_node(Away away, const model::StateView& view, Reconciled& out) {
  const auto& alloc = *away.alloc;
  const auto followup = alloc.followup_eval->empty() ? nullptr : view.eval(*alloc.followup_eval);
  const bool awaited = !away.until || (followup && !followup->terminal());
  if (alloc.client_status != model::ClientStatus::unknown || !awaited) out.away.push_back(std::move(away));
}

}  // namespace

bool may_come_back(const model::AllocPtr& alloc, const Setting& setting, Reconciled& out) {
  const auto node = setting.view().node(alloc->node_id);
  const auto wanted = model::absence(*alloc);
  if (!node || !wanted.forgives() || !model::may_return(*alloc)) return false;
  const auto until = model::lost_at(wanted, *node);
  if (until && *until - setting.now <= kRescheduleWindow) return false;
  await_node({alloc, until}, setting.view(), out);
  return true;
}

// A group with a `disconnect` block has said itself how long it waits.
std::optional<WallTime> spared_until(const model::Allocation& alloc, const Setting& setting) {
  const auto node = setting.view().node(alloc.node_id);
  const auto wanted = model::absence(alloc);
  if (!node || node->drain || wanted.forgives() || wanted.stop_after || !model::may_return(alloc) ||
      alloc.desired_transition.migrate.value_or(false))
    return std::nullopt;
  const auto until = node->status_updated_at + limits::kRebootAwaited;
  return until - setting.now > kRescheduleWindow ? std::optional(until) : std::nullopt;
}

void spare_unreplaced(Reconciled& work, model::Plan& plan, const model::StateView& view) {
  std::map<AllocId, const Stop*> spared;
  for (const auto& stop : work.stops)
    if (stop.spared_until) spared.emplace(stop.alloc->id, &stop);
  if (spared.empty()) return;
  for (const auto& placement : plan.placements) spared.erase(placement.previous_allocation);
  std::erase_if(plan.stops, [&](const model::PlanStop& stop) { return spared.contains(stop.id); });
  for (const auto& [id, stop] : spared) await_node({stop->alloc, stop->spared_until}, view, work);
}

}  // namespace core::sched
