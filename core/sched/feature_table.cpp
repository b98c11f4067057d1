// SPDX-License-Identifier: MPL-2.0
#include "core/sched/feature_table.h"

#include <algorithm>

#include "core/base/feature.h"

namespace core::sched {

Privileges privileges_of(const model::Job& job) {
  for (const auto* feature : features()) {
    if (feature->sched == nullptr) continue;
    for (const auto& row : feature->sched->privileged_jobs)
      if (job.ns == row.ns && (!row.type || job.type == *row.type) && job.id.text.starts_with(row.id_prefix))
        return row.privileges;
  }
  return {};
}

UpdateHold update_hold(const model::StateView& view, const model::Job& job, const model::TaskGroup& group) {
  UpdateHold out;
  each_table(&Feature::sched, [&](const FeatureTable& table) {
    if (table.hold_update == nullptr) return;
    auto hold = table.hold_update(view, job, group);
    out.undecided |= hold.undecided;
    out.replaces_none |= hold.replaces_none;
    out.keeps_one |= hold.keeps_one;
    out.serving.merge(hold.serving);
  });
  return out;
}

bool is_undecided(const model::StateView& view, const model::Job& job, const model::Deployment& deployment) {
  return std::ranges::any_of(job.groups, [&](const model::TaskGroup& group) {
    return deployment.groups.contains(group.name) && update_hold(view, job, group).undecided;
  });
}

}  // namespace core::sched
