// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/job/stopping.h"

#include <algorithm>
#include <format>

#include "core/base/text/join.h"
#include "core/features/compose/job/renewal.h"
#include "core/features/compose/job/schedule.h"
#include "core/features/compose/job/update.h"
#include "core/features/compose/siblings.h"
#include "core/model/job/depends_on.h"

namespace core::compose {
namespace {

using model::kStoppedMeta;

// The newest allocation of each instance that has started, by index. Null for one that has none.
std::vector<const model::Allocation*> last_started(const Progress& now, const model::TaskGroup& group) {
  std::vector<const model::Allocation*> out(static_cast<std::size_t>(group.count.value_or(1)));
  for (const auto& alloc : now.allocs) {
    const auto index = model::name_index(alloc.name).value_or(out.size());
    if (alloc.task_group == group.name && index < out.size() && alloc.task_states.started() &&
        (out[index] == nullptr || out[index]->create_index < alloc.create_index))
      out[index] = &alloc;
  }
  return out;
}

void note_nodes(const Progress& now, model::TaskGroup& group) {
  if (group.every_node) return;
  std::vector<std::string> nodes;
  for (const auto* alloc : last_started(now, group)) {
    const auto name = model::alloc_name(now.job.id, group.name, nodes.size());
    nodes.push_back(alloc != nullptr ? alloc->node_id.text
                                     : model::noted_node(group, name).value_or(NodeId()).text);
  }
  if (std::ranges::any_of(nodes, [](const std::string& node) { return !node.empty(); }))
    group.meta[model::kNodesMeta] = join(nodes, ",");
}

void stop_group(const Progress& now, model::TaskGroup& group) {
  if (group.count == 0) return;
  group.meta.erase(kRenewingMeta);  // `job scale` has started it since, so its volumes have new data
  note_nodes(now, group);
  group.meta[kStoppedMeta] = group.every_node ? "global" : std::to_string(group.count.value_or(1));
  group.every_node = false;
  group.count = 0;
}

void resume_group(model::TaskGroup& group) {
  group.count = stopped_count(group);
  group.meta.erase(kRenewingMeta);
  group.every_node = group.meta.extract(kStoppedMeta).mapped() == "global";
  if (!group.every_node) return;
  group.reschedule_policy.reset();  // the servers have added these
  group.migrate.reset();
}

bool has_live_instance(const Progress& now, const model::TaskGroup& group) {
  return std::ranges::any_of(now.allocs, [&](const model::Allocation& alloc) {
    return alloc.task_group == group.name && !alloc.terminal();
  });
}

// The groups that the update of this one waits for: its dependencies, and while it runs its siblings.
std::set<std::string> awaited_groups(const Progress& now, const model::TaskGroup& group) {
  if (now.stage(group) != Stage::waiting) return {};
  auto out = has_live_instance(now, group) ? siblings_of(now.job)[group.name] : std::set<std::string>();
  for (const auto& text : group.depends_on)
    out.insert(model::read_dependency(text).value_or(model::Dependency()).group);
  return out;
}

// Only for a sibling that the update has left alone. One that it has replaced may show that it is bad.
std::string way_past(const Progress& now, const std::string& waiting, const std::string& awaited) {
  const bool is_replaced = std::ranges::any_of(now.allocs, [&](const model::Allocation& alloc) {
    return alloc.task_group == awaited && alloc.create_index > now.job.job_modify_index;
  });
  if (is_replaced || !siblings_of(now.job)[waiting].contains(awaited)) return "";
  return " To update them without it, add '--scale " + awaited + "=0' to 'nomad compose up'.";
}

// True if the group has failed and another group waits for it. Stopping it would release the other group,
// because a dependency with the count 0 is not waited for.
bool holds_others_back(const Progress& now, const model::TaskGroup& ended) {
  return now.stage(ended) == Stage::failed &&
         std::ranges::any_of(now.job.groups, [&](const model::TaskGroup& other) {
           return awaited_groups(now, other).contains(ended.name);
         });
}

}  // namespace

Status stop_groups(const Progress& now, const std::set<std::string>& services, model::Job& next) {
  for (auto& group : next.groups) {
    if (!has_service(group, services)) continue;
    for (const auto& task : group.tasks)
      if (!services.contains(task.name))
        return invalid("Services that share a network stop together. Name " + task.name + " too.");
    stop_group(now, group);
  }
  return ok_status();
}

void start_groups(const Progress& now, const std::set<std::string>& services, model::Job& next) {
  const bool failed = now.deployment && now.deployment->status == model::DeploymentStatus::failed;
  for (auto& group : next.groups) {
    const auto* old = now.job.group(group.name);
    if (old == nullptr || !has_service(group, services)) continue;
    if (stopped_count(group) > 0) resume_group(group);
    if (is_scheduled(group)) group.meta.erase(kRenewingMeta);  // its runs will write new data
    // An instance that has failed in an earlier version would otherwise wait out its delay.
    const bool delayed = !model::may_complete(*old) && now.failed_instance(*old) != nullptr;
    if (now.any_ended(*old) || delayed || (failed && !is_ready(now.stage(*old)))) restart_group(now, group);
  }
}

void restart_group(const Progress& now, model::TaskGroup& group) {
  note_nodes(now, group);
  mark_started(group);
}

std::vector<std::string> displaced_instances(const Progress& now, const std::set<std::string>& services) {
  std::vector<std::string> out;
  for (const auto& group : now.job.groups) {
    if (!has_service(group, services) || group.every_node) continue;
    for (const auto* alloc : last_started(now, group))
      if (alloc != nullptr &&
          model::noted_node(group, alloc->name).value_or(alloc->node_id) != alloc->node_id)
        out.push_back(
            std::format("{}-{} could not start on its earlier node. On {} it has a new container, "
                        "without the files that it had written outside of volumes",
                        group.name, model::name_index(alloc->name).value_or(0) + 1, alloc->node_name));
  }
  return out;
}

bool keep_ended(const Progress& now, const std::set<std::string>& services, model::Job& next) {
  bool any = false;
  for (auto& group : next.groups) {
    const auto* old = now.job.group(group.name);
    if (old == nullptr || has_service(group, services) || !group.tasks.at(0).may_complete ||
        !now.all_ended(*old) || holds_others_back(now, *old))
      continue;
    stop_group(now, group);
    any = true;
  }
  return any;
}

Status hold_dependents(const Progress& now, model::Job& next) {
  for (auto& group : next.groups) {
    const auto* old = now.job.group(group.name);
    if (old == nullptr || group.count == 0) continue;
    for (const auto& name : awaited_groups(now, *old)) {
      const auto *before = now.job.group(name), *after = next.group(name);
      if (before == nullptr || before->count == 0 || now.stage(*before) == Stage::exited ||
          (after != nullptr && after->count != 0))
        continue;
      if (has_live_instance(now, group))
        return Error{Errc::conflict,
                     "The update of " + group.name + " waits for " + name +
                         ", and would begin without it. Stop all services that wait for it too, or take the "
                         "update back with 'nomad job revert'." +
                         way_past(now, group.name, name)};
      stop_group(now, group);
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
