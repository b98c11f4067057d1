// SPDX-License-Identifier: MPL-2.0
#include "core/model/alloc/kept_container.h"

#include <algorithm>

#include "core/base/digests/digest.h"
#include "core/base/text/ascii.h"
#include "core/base/text/integer.h"
#include "core/model/job/derived/revisions.h"
#include "core/model/job/properties.h"

namespace core::model {
namespace {

std::string group_meta(const TaskGroup& group, const char* key) {
  const auto found = group.meta.find(key);
  return found == group.meta.end() ? "" : found->second;
}

// An engine fixes a container's environment when it creates it, so a task whose values change between runs
// cannot keep one. Compact JSON has no unused members, so a later release gets the same digest.
std::string container_definition(const Job& job, const TaskGroup& group, const Task& task,
                                 const std::vector<Attach>& attachments) {
  if (!properties_of(job).keeps_containers || !task.templates.empty() || !task.secrets.empty() ||
      task.vault.given() || task.consul.given() || !task.identities.empty() ||
      (task.identity && task.identity->env))
    return "";
  // Nothing of which a change is made in place: the node would still have the earlier digest.
  auto networks = group.networks;
  for (auto& network : networks) {
    network.segments.clear();
    network.allow.clear();
    for (auto* ports : {&network.reserved_ports, &network.dynamic_ports})
      std::ranges::sort(*ports, {}, &Port::label);
  }
  auto meta = task.meta;
  meta.erase(kDependenciesMeta);
  const std::vector<std::string> parts{to_string(job.create_index),
                                       group_meta(group, kRecreatedMeta),
                                       task.driver,
                                       task.user,
                                       task.pushed_image,
                                       to_compact_json(task.config),
                                       to_compact_json(task.env),
                                       to_compact_json(meta),
                                       to_compact_json(task.resources),
                                       to_compact_json(task.volume_mounts),
                                       to_compact_json(attachments),
                                       to_compact_json(networks)};
  return to_hex(digest({to_json(parts)}));
}

bool has_other_container(const StateView& view, const NodeId& node, const KeptContainer& kept, bool global) {
  return std::ranges::any_of(view.pick_of({kept.ns, kept.job}, is_live), [&](const AllocPtr& alloc) {
    return alloc->name == kept.instance && (!global || alloc->node_id == node) &&
           alloc->task_states.unpack()[kept.task].started_at != Timestamp();
  });
}

bool is_container_wanted(const StateView& view, const NodeId& node, const KeptContainer& kept) {
  if (const auto last = view.alloc(kept.alloc); last && !last->terminal()) return true;
  const auto job = view.job({kept.ns, kept.job});
  const auto* group = job && !job->stop ? job->group(kept.group) : nullptr;
  if (group == nullptr) return false;
  const auto task = std::ranges::find(group->tasks, kept.task, &Task::name);
  if (task == group->tasks.end()) return false;
  // A node of release 0.5 has taken an in-place revision as it was.
  if (container_definition(*job, *group, *task, attachments_as_created(*task)) != kept.definition &&
      container_definition(*job, *group, *task, task->attachments) != kept.definition)
    return false;
  const bool global = group->every_node || group_meta(*group, kStoppedMeta) == "global";
  const auto count = std::max(group->count.value_or(1), stopped_count(*group));
  return (global || std::cmp_less(name_index(kept.instance).value_or(0), count)) &&
         !has_other_container(view, node, kept, global);
}

}  // namespace

std::int64_t stopped_count(const TaskGroup& group) {
  return group.count != 0 || !group.meta.contains(kStoppedMeta)
             ? 0
             : parse_integer<std::int64_t>(group.meta.at(kStoppedMeta)).value_or(1);
}

std::optional<NodeId> noted_node(const TaskGroup& group, std::string_view alloc_name) {
  const auto noted = group.meta.find(kNodesMeta);
  if (noted == group.meta.end()) return std::nullopt;
  const auto nodes = ascii::split(noted->second, ',');
  const auto index = name_index(alloc_name).value_or(nodes.size());
  if (index >= nodes.size() || nodes[index].empty()) return std::nullopt;
  return NodeId{std::string(nodes[index])};
}

bool only_restarts(const Job& previous, const Job& next) {
  const auto unmarked = [](Job job) {
    for (auto& group : job.groups)
      for (const auto* key : {kStartedMeta, kNodesMeta}) group.meta.erase(key);
    return job;
  };
  return previous.stop == next.stop && !same_spec(previous, next) &&
         same_spec(unmarked(previous), unmarked(next));
}

std::optional<KeptContainer> kept_container_of(const Allocation& alloc, const Task& task) {
  const auto* group = alloc.job ? alloc.job->group(alloc.task_group) : nullptr;
  auto definition =
      group != nullptr ? container_definition(*alloc.job, *group, task, attachments_as_created(task)) : "";
  if (definition.empty()) return std::nullopt;
  return KeptContainer{.ns = alloc.ns,
                       .job = alloc.job_id,
                       .group = alloc.task_group,
                       .task = task.name,
                       .instance = alloc.name,
                       .definition = std::move(definition),
                       .alloc = alloc.id};
}

std::vector<std::string> obsolete_containers(const StateView& view, const FindObsoleteContainers& asked) {
  std::vector<std::string> out;
  for (const auto& kept : asked.idle)
    if (!is_container_wanted(view, asked.node, kept)) out.push_back(kept.name);
  return out;
}

}  // namespace core::model
