// SPDX-License-Identifier: MPL-2.0
#include "core/model/log/needed_level.h"

#include "core/base/calls.h"
#include "core/model/log/level_walk.h"

namespace core::model {

NeededLevel needed_level(const Event& event) {
  LevelWalk walk;
  const auto of_feature = [&](const FeatureEvent& one) {
    walk.need(one.row().since, one.row().name);
    one.row().codec.walk_members(one.value(), walk);
  };
  const auto of_kernel = [&](const auto& one) {
    walk.need(one.kSince, one.kName);
    walk.members(one);
  };
  event.visit(Overloaded{of_feature, of_kernel});
  return walk.take();
}

NeededLevel needed_level(const Job& job, const TaskGroup& group) {
  LevelWalk walk;
  walk.members(group);
  walk.members(job, "TaskGroups");
  return walk.take();
}

}  // namespace core::model
