// SPDX-License-Identifier: MPL-2.0
#include "core/sched/reconcile/prefetch.h"

#include <algorithm>

#include "core/model/job/containers.h"
#include "core/model/job/usual_update.h"
#include "core/model/network/checked_ports.h"

namespace core::sched {
namespace {

// A prestart task may make what another task then fetches, so the node leaves that out. The name
// of an image or its login may have changed through a variable.
bool has_something_to_fetch(const model::TaskGroup& before, const model::TaskGroup& group) {
  const auto has_variable = [](const auto& option) {
    return (option.first == "image" || option.first == "auth") &&
           option.second.text.find("${") != std::string::npos;
  };
  const auto fetches = [&](const model::Task& task) {
    if (!task.artifacts.empty()) return true;
    const auto old = std::ranges::find(before.tasks, task.name, &model::Task::name);
    return model::is_container_driver(task.driver) &&
           (old == before.tasks.end() || old->config != task.config ||
            old->pushed_image != task.pushed_image || std::ranges::any_of(task.config, has_variable));
  };
  const auto is_prestart = [](const model::Task& task) {
    return task.lifecycle && task.lifecycle->hook == model::LifecycleHook::prestart;
  };
  const bool prepared =
      std::ranges::any_of(group.tasks, is_prestart) &&
      std::ranges::any_of(group.tasks, [](const model::Task& task) { return !task.artifacts.empty(); });
  const auto fetches_image = [&](const model::Task& task) {
    return model::is_container_driver(task.driver) && fetches(task);
  };
  if (prepared) return std::ranges::any_of(group.tasks, fetches_image);
  return std::ranges::any_of(group.tasks, fetches);
}

// If the job wants other nodes now, the present one may not even be able to fetch it.
bool wants_same_nodes(const model::Job& a, const model::TaskGroup& x, const model::Job& b,
                      const model::TaskGroup& y) {
  const auto same_rules = [](const auto& one, const auto& other) {
    return one.constraints == other.constraints && one.affinities == other.affinities;
  };
  return a.datacenters == b.datacenters && a.node_pool == b.node_pool && a.spreads == b.spreads &&
         x.spreads == y.spreads && same_rules(a, b) && same_rules(x, y) &&
         std::ranges::equal(x.tasks, y.tasks, [&](const auto& one, const auto& other) {
           return one.driver == other.driver && same_rules(one, other);
         });
}

bool needs_prefetch(const model::Allocation& alloc, const model::Job& job, const model::TaskGroup& group,
                    const model::StateView& view) {
  const auto* before = alloc.job ? alloc.job->group(group.name) : nullptr;
  if (before == nullptr || alloc.terminal() || alloc.client_status != model::ClientStatus::running)
    return false;
  const auto node = view.node(alloc.node_id);
  if (!node || !node->takes_work() || !wants_same_nodes(*alloc.job, *before, job, group)) return false;
  return !model::checked_ports(alloc.job.get(), job, group).empty() || has_something_to_fetch(*before, group);
}

}  // namespace

std::vector<model::AllocPtr> await_prefetch(GroupWork& work, const model::Job& job,
                                            const model::StateView& view) {
  std::vector<model::AllocPtr> to_ask;
  const auto update = model::update_of(job, *work.group);
  if (!update || work.replace.empty()) return to_ask;
  // The batch after this one fetches while this one starts.
  const auto next = std::min(
      work.replace.size(), 2 * std::min(work.replace.size(), static_cast<std::size_t>(update->max_parallel)));
  for (std::size_t i = 0; i < next; ++i) {
    auto& place = work.replace[i];
    if (!needs_prefetch(*place.previous, job, *work.group, view)) continue;
    const auto done = model::prefetched_of(place.previous->task_states.unpack());
    const bool answered = done && done->job_modify_index == job.job_modify_index.value;
    place.prefetched = answered && done->error.empty();
    if (!place.prefetched) work.replace_max = std::min(work.replace_max, i);
    if (!answered) to_ask.push_back(place.previous);
  }
  return to_ask;
}

}  // namespace core::sched
