// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/job/update.h"

#include <algorithm>

#include "core/base/text/integer.h"
#include "core/features/compose/job/kept_meta.h"
#include "core/features/compose/job/progress.h"
#include "core/features/compose/job/volume_transfer.h"
#include "core/model/alloc/kept_container.h"
#include "core/model/job/depends_on.h"

namespace core::compose {
namespace {

void count_up(std::string& count) {
  count = std::to_string(parse_integer<std::uint64_t>(count).value_or(0) + 1);
}

}  // namespace

void mark_recreated(model::TaskGroup& group) { count_up(group.meta[model::kRecreatedMeta]); }

void mark_started(model::TaskGroup& group) { count_up(group.meta[model::kStartedMeta]); }

// The modify index is a safe new value for the counter: the counter began at an earlier index, and the index
// has grown faster since.
void renew_removed(const model::Job& registered, model::Job& next) {
  for (auto& group : next.groups)
    if (registered.stop || registered.group(group.name) == nullptr)
      group.meta[model::kRecreatedMeta] = to_string(registered.job_modify_index);
}

void drop_missing_dependencies(model::Job& job) {
  for (auto& group : job.groups)
    std::erase_if(group.depends_on, [&](const std::string& text) {
      const auto awaited = model::read_dependency(text);
      return awaited && job.group(awaited->group) == nullptr;
    });
}

// Each orphan keeps its position, since a different order of groups would count as a change of the job.
Status keep_orphans(const model::Job& registered, Translation& next) {
  auto& groups = next.job.groups;
  std::set<std::string> known;
  for (const auto& group : groups)
    for (const auto& task : group.tasks) known.insert(task.name);
  std::ptrdiff_t place = 0;
  for (const auto& group : registered.groups) {
    if (!known.contains(group.name)) {
      TRY(check_kept_orphan(registered, group, next.job));
      groups.insert(groups.begin() + std::min(place, std::ssize(groups)), group);
      next.text.clear();
    }
    ++place;
  }
  return ok_status();
}

Status merge_update(const model::Job& registered, const Update& update, Translation& next) {
  TRY(check_volume_transfers(registered, next.job));
  std::set<std::string> attached;
  for (auto& group : next.job.groups) {
    const auto* old = registered.group(group.name);
    if (old != nullptr && !has_service(group, update.services)) {
      group = *old;
      next.text.clear();
      continue;
    }
    if (old != nullptr) copy_kept_meta(*old, group);
    if (old != nullptr && has_service(group, update.recreated)) mark_recreated(group);
    for (const auto& task : group.tasks)
      for (const auto& attach : task.attachments) attached.insert(attach.name);
  }
  std::erase_if(next.attachments, [&](const auto& content) { return !attached.contains(content.first); });
  if (!update.remove_orphans) TRY(keep_orphans(registered, next));
  drop_missing_dependencies(next.job);
  return ok_status();
}

}  // namespace core::compose
