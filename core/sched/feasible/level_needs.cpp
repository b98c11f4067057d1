// SPDX-License-Identifier: MPL-2.0
#include "core/sched/feasible/level_needs.h"

#include <algorithm>

#include "core/model/job/usual_update.h"
#include "core/model/log/needed_level.h"
#include "core/model/settings/cluster_level.h"

namespace core::sched {
namespace {

// A deployment waits for the health that clients report. A version that was placed without one keeps running
// without one.
bool needs_health_reports(const model::StateView& view, const model::Job& job,
                          const model::TaskGroup& group) {
  if (!model::update_of(job, group)) return false;
  const auto allocs = view.allocs_of(model::key(job));
  return std::none_of(allocs.begin(), allocs.end(), [&](const model::AllocPtr& alloc) {
    return alloc->job_version == job.version && alloc->deployment_id->empty();
  });
}

}  // namespace

const std::string* LevelNeeds::refusal(const model::Node& node) {
  const auto level = model::node_level(node);
  if (level >= kOwnLevel) return nullptr;
  if (!needed_) needed_ = model::needed_level(job_, group_);
  if (std::max(level, needed_->level) < kLevel2 && needs_health_reports(view_, job_, group_))
    needed_ = {kLevel2, "a deployment"};
  if (level >= needed_->level) return nullptr;
  refusal_ =
      "client older than release " + release_of(needed_->level) + " (needed for " + needed_->feature + ")";
  return &refusal_;
}

}  // namespace core::sched
