// SPDX-License-Identifier: MPL-2.0
#include "core/sched/feasible/level_needs.h"

#include "core/model/log/needed_level.h"
#include "core/model/settings/cluster_level.h"

namespace core::sched {

const std::string* LevelNeeds::refusal(const model::Node& node) {
  const auto level = model::node_level(node);
  if (level >= kOwnLevel) return nullptr;
  if (!needed_) needed_ = model::needed_level(job_, group_);
  if (level >= needed_->level) return nullptr;
  refusal_ =
      "client older than release " + release_of(needed_->level) + " (needed for " + needed_->feature + ")";
  return &refusal_;
}

}  // namespace core::sched
