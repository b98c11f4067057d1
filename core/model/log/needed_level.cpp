// SPDX-License-Identifier: MPL-2.0
#include "core/model/log/needed_level.h"

#include "core/model/log/level_walk.h"
#include "core/model/volume/seeding.h"

namespace core::model {

NeededLevel needed_level(const Event& event) {
  LevelWalk walk;
  event.visit([&](const auto& one) {
    walk.need(one.kSince, one.kName);
    walk.members(one);
  });
  return walk.take();
}

NeededLevel needed_level(const Job& job, const TaskGroup& group) {
  LevelWalk walk;
  walk.members(group);
  walk.members(job, "TaskGroups");
  for (const auto& task : group.tasks)
    for (const auto& use : task.attachments)
      if (seeded_mount(task, use) != nullptr) walk.need(kLevel5, "an attachment that seeds a volume");
  return walk.take();
}

}  // namespace core::model
