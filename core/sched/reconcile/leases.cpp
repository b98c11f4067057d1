// SPDX-License-Identifier: MPL-2.0
#include "core/sched/reconcile/leases.h"

#include "core/model/alloc/stopping/stop_time.h"

namespace core::sched {
namespace {

std::optional<WallTime> lease_end(const model::Allocation& alloc, const Setting& setting) {
  const auto time = alloc.client_terminal() ? std::nullopt : model::time_to_end_unheard(alloc);
  const auto node = time ? setting.view().node(alloc.node_id) : nullptr;
  if (!node || !node->away() || node->status_updated_at + *time <= setting.now) return std::nullopt;
  return node->status_updated_at + *time;
}

}  // namespace

bool lease_lasts(const model::Allocation& alloc, const Setting& setting) {
  return lease_end(alloc, setting).has_value();
}

// An evaluation may come too early: allocations share one, and a node may go down a second time.
void await_leases(const std::vector<model::AllocPtr>& allocs, const Setting& setting, Reconciled& out) {
  for (const auto& alloc : allocs) {
    const auto end = lease_end(*alloc, setting);
    if (!end) continue;
    const auto& id = *alloc->followup_eval;
    const auto followup = id.empty() || id == setting.eval.id ? nullptr : setting.view().eval(id);
    if (!followup || followup->terminal()) out.later.push_back({alloc, *end});
  }
}

}  // namespace core::sched
