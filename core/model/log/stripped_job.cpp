// SPDX-License-Identifier: MPL-2.0
#include "core/model/log/stripped_job.h"

#include <algorithm>
#include <format>

#include "core/model/job/properties.h"
#include "core/model/log/level_walk.h"

namespace core::model {
namespace {

NeededLevel newest_member(const Job& job) {
  auto walk = LevelWalk::of_members_only();
  walk.members(job);
  return walk.take();
}

// Releases 0.2 to 0.4 cannot be told apart, and a file that 0.4 submits may leave out what 0.4 knows. But
// whoever only starts or scales the stored version means to remove nothing.
FeatureLevel removable_level(const Job& stored, const Job& sent, const JobSender& sender) {
  if (sender.level) return *sender.level;
  const bool read_back = sender.enforces_index && sent.job_modify_index == stored.job_modify_index;
  return read_back && (stored.stop || sender.scales) ? kLevel2 : kLevel4;
}

// Release 0.4 translates a Compose service without its pin, and without the volumes for its image and its
// folders. All members of the job are old ones, so only the task's meta tells. Null if no service loses them.
const Task* service_losing_volumes(const Job& stored, const Job& sent) {
  if (!properties_of(stored).protects_pinned_images || !properties_of(sent).protects_pinned_images)
    return nullptr;
  for (const auto& group : sent.groups)
    for (const auto& task : group.tasks)
      for (const auto& old : stored.groups)
        if (const auto found = std::ranges::find(old.tasks, task.name, &Task::name);
            found != old.tasks.end() && has_pinned_image(*found) && !has_pinned_image(task))
          return &task;
  return nullptr;
}

}  // namespace

Status check_not_stripped(const Job& stored, const Job& sent, const JobSender& sender) {
  const auto removable = removable_level(stored, sent, sender);
  if (removable >= kOwnLevel) return Unit{};
  if (const auto* service = removable < kLevel5 ? service_losing_volumes(stored, sent) : nullptr)
    return Error{
        Errc::rejected,
        std::format("service {} of project {} would lose its container, its pinned image and the volumes of "
                    "that image, which need release 0.5: upgrade the nomad command",
                    core::quoted(service->name), core::quoted(stored.id.text))};
  const auto newest = newest_member(stored);
  if (newest.level <= removable || newest.level <= newest_member(sent).level) return Unit{};
  return Error{Errc::rejected,
               std::format("job {} would lose its field {}, which needs release {}: upgrade the nomad "
                           "command and the agent that it asks",
                           core::quoted(stored.id.text), newest.feature, release_of(newest.level))};
}

}  // namespace core::model
