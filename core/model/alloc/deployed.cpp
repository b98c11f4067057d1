// SPDX-License-Identifier: MPL-2.0
#include "core/model/alloc/deployed.h"

#include <algorithm>

namespace core::model {
namespace {

void note_progress(DeployedGroup& group, WallTime now) {
  if (group.progress_deadline > Duration::zero())
    group.require_progress_by.at = std::max(group.require_progress_by.at, now + group.progress_deadline);
}

}  // namespace

void count(DeployedGroup& group, const Allocation& alloc, Joins, WallTime now) {
  if (group.placed_allocs++ == 0) note_progress(group, now);
  if (alloc.is_canary()) group.placed_canaries.push_back(alloc.id);
  count(group, alloc, std::nullopt, now);
}

void count(DeployedGroup& group, const Allocation& alloc, std::optional<bool> known, WallTime now) {
  if (known == alloc.health.healthy) return;
  if (alloc.is_healthy()) {
    ++group.healthy_allocs;
    note_progress(group, now);
  } else if (alloc.is_unhealthy()) {
    ++group.unhealthy_allocs;
    if (known) --group.healthy_allocs;
  }
}

std::int64_t healthy_canaries(const DeployedGroup& group, const FindAlloc& alloc) {
  return std::count_if(group.placed_canaries.begin(), group.placed_canaries.end(), [&](const AllocId& id) {
    const auto canary = alloc(id);
    return canary && !canary->terminal() && canary->is_healthy();
  });
}

std::vector<std::string> promotion_faults(const Deployment& deployment,
                                          const std::vector<std::string>& groups, const FindAlloc& alloc) {
  std::vector<std::string> out;
  for (const auto& name : groups)
    if (!deployment.groups.contains(name))
      out.push_back("Task group " + quoted(name) + " is not part of the deployment");
  bool any = false;
  for (const auto& [name, group] : deployment.groups) {
    const bool meant = groups.empty() || std::find(groups.begin(), groups.end(), name) != groups.end();
    if (!meant || !group.awaits_promotion()) continue;
    any = true;
    const auto healthy = healthy_canaries(group, alloc);
    if (healthy < group.desired_canaries)
      out.push_back("Task group " + quoted(name) + " has " + std::to_string(healthy) + "/" +
                    std::to_string(group.desired_canaries) + " healthy allocations");
  }
  if (!any && out.empty()) out.emplace_back("no canaries to promote");
  return out;
}

}  // namespace core::model
