// SPDX-License-Identifier: MPL-2.0
#include "core/compose/job/stopping.h"

#include <algorithm>

#include "core/base/text/integer.h"
#include "core/compose/job/update.h"
#include "core/model/job/depends_on.h"

namespace core::compose {
namespace {

void stop_group(model::TaskGroup& group) {
  if (group.count == 0) return;
  group.meta[kStoppedMeta] = group.every_node ? "global" : std::to_string(group.count.value_or(1));
  group.every_node = false;
  group.count = 0;
}

void resume_group(model::TaskGroup& group) {
  group.count = stopped_count(group);
  group.every_node = group.meta.extract(kStoppedMeta).mapped() == "global";
  if (!group.every_node) return;
  group.reschedule_policy.reset();  // the servers have added these
  group.migrate.reset();
}

// Nobody waits for a group with the count 0.
bool holds_others_back(const Progress& now, const model::TaskGroup& ended) {
  return now.stage(ended) == Stage::failed &&
         std::ranges::any_of(now.job.groups, [&](const model::TaskGroup& other) {
           return now.stage(other) == Stage::waiting &&
                  std::ranges::any_of(other.depends_on, [&](const std::string& text) {
                    return text.starts_with(ended.name + ":");
                  });
         });
}

}  // namespace

std::int64_t stopped_count(const model::TaskGroup& group) {
  const auto before = group.meta.find(kStoppedMeta);
  return group.count != 0 || before == group.meta.end()
             ? 0
             : parse_integer<std::int64_t>(before->second).value_or(1);
}

Status stop_groups(const std::set<std::string>& services, model::Job& next) {
  for (auto& group : next.groups) {
    if (!has_service(group, services)) continue;
    for (const auto& task : group.tasks)
      if (!services.contains(task.name))
        return invalid("Services that share a network stop together. Name " + task.name + " too.");
    stop_group(group);
  }
  return ok_status();
}

void start_groups(const Progress& now, const std::set<std::string>& services, model::Job& next) {
  const bool failed = now.deployment && now.deployment->status == model::DeploymentStatus::failed;
  for (auto& group : next.groups) {
    const auto* old = now.job.group(group.name);
    if (old == nullptr || !has_service(group, services)) continue;
    if (stopped_count(group) > 0) resume_group(group);
    if (now.any_ended(*old) || (failed && !is_ready(now.stage(*old)))) mark_recreated(group);
  }
}

bool keep_ended(const Progress& now, const std::set<std::string>& services, model::Job& next) {
  bool any = false;
  for (auto& group : next.groups) {
    const auto* old = now.job.group(group.name);
    if (old == nullptr || has_service(group, services) || !group.tasks.at(0).may_complete ||
        !now.all_ended(*old) || holds_others_back(now, *old))
      continue;
    stop_group(group);
    any = true;
  }
  return any;
}

Status hold_dependents(const Progress& now, model::Job& next) {
  for (auto& group : next.groups) {
    const auto* old = now.job.group(group.name);
    if (old == nullptr || group.count == 0 || now.stage(*old) != Stage::waiting) continue;
    for (const auto& text : old->depends_on) {
      const auto name = model::read_dependency(text).value_or(model::Dependency()).group;
      const auto *before = now.job.group(name), *after = next.group(name);
      if (before == nullptr || before->count == 0 || now.stage(*before) == Stage::exited ||
          (after != nullptr && after->count != 0))
        continue;
      if (std::ranges::any_of(now.allocs, [&](const auto& alloc) {
            return alloc.task_group == group.name && !alloc.terminal();
          }))
        return Error{
            Errc::conflict,
            "The update of " + group.name + " waits for " + name +
                ", and would begin without it. Stop both, or take the update back with 'nomad job revert'."};
      stop_group(group);
      return hold_dependents(now, next);
    }
  }
  return ok_status();
}

std::set<std::string> remove_stopped(const Progress& now, const std::set<std::string>& services,
                                     model::Job& next) {
  std::set<std::string> removed;
  std::erase_if(next.groups, [&](const model::TaskGroup& group) {
    if (!has_service(group, services) || !(stopped_count(group) > 0 || now.all_ended(group))) return false;
    for (const auto& task : group.tasks) removed.insert(task.name);
    return true;
  });
  drop_missing_dependencies(next);
  return removed;
}

}  // namespace core::compose
