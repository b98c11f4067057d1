// SPDX-License-Identifier: MPL-2.0
#include "core/model/alloc/hand_over.h"

#include <algorithm>

#include "core/model/view.h"

namespace core::model {
namespace {

bool has_migrating_disk(const TaskGroup* group) {
  return group != nullptr && group->ephemeral_disk && group->ephemeral_disk->migrate;
}

bool node_responds(const Allocation& alloc, const StateView& view) {
  const auto node = view.node(alloc.node_id);
  return node && !node->away();
}

// An allocation that begins again after a restore is pending, and has its data.
bool has_ever_run(const Allocation& alloc) {
  return alloc.task_states.started() || std::ranges::any_of(alloc.task_states.unpack(), [](const auto& task) {
           return task.second.last_restart.at.set();
         });
}

bool ended_to_be_replaced(const Allocation& alloc, const TaskGroup& group) {
  if (had_to_go(alloc)) return true;
  if (alloc.server_terminal()) return false;
  const auto& policy = group.reschedule_policy;
  return alloc.client_status == ClientStatus::failed && policy &&
         (policy->unlimited.value_or(false) || policy->attempts.value_or(0) > 0);
}

// Whether the scheduler will give this ended allocation a successor as soon as there is room.
bool awaits_replacement(const Allocation& alloc, const StateView& view) {
  const auto job = view.job(alloc.job_key());
  if (!job || job->stop || job->everywhere(alloc.task_group) || job->create_index != alloc.job->create_index)
    return false;
  const auto* group = job->group(alloc.task_group);
  if (!has_migrating_disk(group) || !ended_to_be_replaced(alloc, *group)) return false;
  if (job->status == JobStatus::dead && !had_to_go(alloc)) return false;  // it has used up its attempts
  if (job->ends() && alloc.job_version != job->version) return false;     // its work begins anew
  const auto placed = std::ranges::count_if(
      view.pick_of(alloc.job_key(), is_live),
      [&](const AllocPtr& other) { return other->task_group == alloc.task_group && !other->is_canary(); });
  return placed < group->count.value_or(1);
}

}  // namespace

bool had_to_go(const Allocation& alloc) {
  const auto& why = *alloc.desired_description;
  return why == desired::kMigrating || why == desired::kLost || !alloc.preempted_by->empty() ||
         alloc.task_states.interrupted();
}

bool disk_migrates(const Allocation& alloc) {
  return alloc.job && has_migrating_disk(alloc.job->group(alloc.task_group));
}

// It is the replacement that asks for the data, so an update may turn `migrate` on for data that exists.
HandOver hand_over_of(const Allocation& alloc, const StateView& view) {
  if (!alloc.terminal()) return disk_migrates(alloc) ? HandOver::in_use : HandOver::none;
  AllocPtr last;
  for (const auto* at = &alloc; !at->next_allocation->empty(); at = last.get()) {
    last = view.alloc(*at->next_allocation);
    if (!last || !disk_migrates(*last) || last->task_states.started()) return HandOver::none;
  }
  if (last && !last->terminal()) return node_responds(*last, view) ? HandOver::copying : HandOver::unplaced;
  const auto& ended = last ? *last : alloc;
  return disk_migrates(ended) && awaits_replacement(ended, view) ? HandOver::unplaced : HandOver::none;
}

// On one node the data is moved, so there the last of several allocations has it.
AllocPtr data_holder(const Allocation& alloc, const StateView& view) {
  AllocPtr holder;
  NodeId node_of_successor;
  for (auto at = view.alloc(*alloc.previous_allocation); at; at = view.alloc(*at->previous_allocation)) {
    if (at->node_id != node_of_successor && node_responds(*at, view)) holder = at;
    if (has_ever_run(*at) || !disk_migrates(*at)) break;
    node_of_successor = at->node_id;
  }
  return holder;
}

bool tells_of_data_left_behind(const TaskEvent& event) {
  return event.type == "Task Setup" && event.display_message.ends_with(kDataNodeGone);
}

AllocPtr data_left_behind_by(const Allocation& alloc, const StateView& view) {
  if (alloc.previous_allocation->empty() || !disk_migrates(alloc)) return nullptr;
  auto at = view.alloc(*alloc.previous_allocation);
  while (at && !has_ever_run(*at) && disk_migrates(*at) && !at->previous_allocation->empty())
    at = view.alloc(*at->previous_allocation);
  if (!at || !at->terminal() || at->node_id == alloc.node_id || !view.node(at->node_id)) return nullptr;
  for (const auto& [name, task] : alloc.task_states.unpack())
    if (std::ranges::any_of(task.events, tells_of_data_left_behind)) return at;
  return nullptr;
}

// Replacements that never started are kept too, since they link the two.
bool has_data_left_behind(const Allocation& alloc, const StateView& view) {
  auto next = alloc.next_allocation->empty() ? nullptr : view.alloc(*alloc.next_allocation);
  while (next && disk_migrates(*next) && !has_ever_run(*next)) next = view.alloc(*next->next_allocation);
  return next && data_left_behind_by(*next, view);
}

}  // namespace core::model
