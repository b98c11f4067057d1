// SPDX-License-Identifier: MPL-2.0
#include "core/model/log/needed_level.h"

#include "core/base/calls.h"
#include "core/model/feature_table.h"
#include "core/model/job/derived/revisions.h"
#include "core/model/job/large_attachment.h"
#include "core/model/volume/seeding.h"

namespace core::model {
namespace {

// Servers of release 0.4 would collect its image, and their nodes would mount the reference.
void need_large_attachments(const TaskGroup& group, LevelWalk& walk) {
  for (const auto& task : group.tasks)
    for (const auto& use : task.attachments)
      if (!image_of_revision(use.revision).empty()) walk.need(kLevel5, "a large attachment");
}

// Servers of release 0.5 would replace the tasks. Its nodes can start a task with such a revision.
void need_in_place_revisions(const Job& job, LevelWalk& walk) {
  for (const auto& group : job.groups)
    for (const auto& task : group.tasks)
      for (const auto& use : task.attachments)
        if (is_in_place_revision(use.revision)) walk.need(kLevel6, "an update of mounted files in place");
}

}  // namespace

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
  call_hooks(&Feature::model, &FeatureTable::walk_event, event, walk);
  if (const auto* registered = event.get_if<JobRegistered>()) {
    for (const auto& group : registered->job.groups) need_large_attachments(group, walk);
    need_in_place_revisions(registered->job, walk);
  }
  return walk.take();
}

NeededLevel needed_level(const Job& job, const TaskGroup& group) {
  LevelWalk walk;
  walk.members(group);
  walk.members(job, "TaskGroups");
  need_large_attachments(group, walk);
  for (const auto& task : group.tasks)
    for (const auto& use : task.attachments)
      if (seeded_mount(task, use) != nullptr) walk.need(kLevel5, "an attachment that seeds a volume");
  return walk.take();
}

}  // namespace core::model
