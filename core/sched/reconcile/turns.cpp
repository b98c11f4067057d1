// SPDX-License-Identifier: MPL-2.0
#include "core/sched/reconcile/turns.h"

#include <algorithm>

#include "core/base/feature.h"
#include "core/model/job/turn_wait.h"
#include "core/sched/reconcile/awaited.h"
#include "core/sched/reconcile/changes.h"
#include "core/sched/update_hold.h"

namespace core::sched {
namespace {

// unready: it is starting for the first time, or its checks do not pass.
enum class Vitality { down, unready, working };

Vitality vitality_of(const model::Allocation& alloc) {
  auto out = alloc.client_status == model::ClientStatus::running ? Vitality::working : Vitality::unready;
  for (const auto& [name, task] : alloc.task_states.unpack()) {
    const bool runs = task.state == model::TaskStatus::running || task.successful();
    if (!runs && (task.restarts > 0 || task.failed)) return Vitality::down;
    if (!runs || !task.checks.empty()) out = Vitality::unready;
  }
  return out;
}

// Whether the allocation stops or is given up, whatever the order of the update.
bool leaves_anyway(const model::Allocation& alloc, const model::StateView& view) {
  const auto node = view.node(alloc.node_id);
  return !node || node->away() || alloc.desired_transition.migrate.value_or(false) ||
         alloc.desired_transition.force_reschedule.value_or(false);
}

}  // namespace

Turns::Turns(const model::Job& job, const std::vector<model::AllocPtr>& allocs, const model::StateView& view,
             const std::set<AllocId>& updated)
    : job_(job), view_(view) {
  if (job.groups.size() < 2) return;
  // The versions that still run count too, since this version may give one of the siblings another image.
  std::map<Index, const model::Job*> versions;
  for (const auto& alloc : allocs)
    if (!alloc->terminal() && alloc->job && !is_current(*alloc, job) && !updated.contains(alloc->id))
      versions.emplace(alloc->job->job_modify_index, alloc->job.get());
  if (versions.empty()) return;
  versions.emplace(job.job_modify_index, &job);
  for (const auto& [index, version] : versions)
    call_hooks(&Feature::sched, &FeatureTable::add_siblings, *version, siblings_);
  for (const auto& group : job.groups)
    if (group.count != 0 && siblings_.contains(group.name))
      members_.emplace(group.name, survey(group, allocs, updated));
  for (auto& [name, siblings] : siblings_)
    std::erase_if(siblings, [&](const std::string& sibling) { return !members_.contains(sibling); });
}

Turns::Member Turns::survey(const model::TaskGroup& group, const std::vector<model::AllocPtr>& allocs,
                            const std::set<AllocId>& updated) const {
  Member out;
  out.group = &group;
  std::int64_t live = 0, canaries = 0;
  bool known = false;
  for (const auto& alloc : allocs) {
    if (alloc->task_group != group.name) continue;
    const bool current = is_current(*alloc, job_);
    known = known || current;
    if (alloc->server_terminal() || !alloc->next_allocation->empty()) continue;
    out.begun = out.begun || (current && alloc->create_index > job_.job_modify_index);
    if (alloc->client_terminal()) {
      out.working += current && has_completed(*alloc, group) ? 1 : 0;
      out.unproven = out.unproven || (current && alloc->client_status == model::ClientStatus::failed);
      continue;
    }
    ++live;
    if (leaves_anyway(*alloc, view_)) continue;
    const auto vitality = vitality_of(*alloc);
    if (current || updated.contains(alloc->id)) {
      const bool proven =
          vitality == Vitality::working && (alloc->is_healthy() || alloc->deployment_id->empty());
      out.unproven = out.unproven || !proven;
      (alloc->is_canary() ? canaries : out.working) += proven ? 1 : 0;
    } else if (vitality == Vitality::working && alloc->is_unhealthy()) {
      // It has recovered, or is between two crashes. Going first is right in both cases.
      ++out.failing;
      out.queued.insert(alloc->id);
    } else if (vitality == Vitality::working) {
      ++out.working;
      out.queued.insert(alloc->id);
    } else if (vitality == Vitality::unready && has_waited(group.name)) {
      // Its check may fail only because a sibling is being replaced, so it does not count as broken.
      ++out.failing;
      out.queued.insert(alloc->id);
    }
  }
  // A feature may still find a healthy instance faulty.
  out.unproven = out.unproven || (out.begun && update_hold(view_, job_, group).undecided);
  out.needed = job_.everywhere(group) ? live : group.count.value_or(1);
  // The canaries of all groups are promoted together, so a group whose canaries are healthy has had its turn.
  if (canaries > 0 && group.update && canaries >= group.update->canary) {
    out.queued.clear();
    out.working = out.needed;
  }
  if (!known) out.dependencies = missing_groups(job_, group, allocs);
  return out;
}

// Whether an evaluation of this version has made the group wait for its turn.
bool Turns::has_waited(const std::string& group) const {
  return std::ranges::any_of(view_.evals_of(key(job_)), [&](const model::EvalPtr& eval) {
    const auto texts = eval->waits_for.find(group);
    return eval->snapshot_index >= job_.job_modify_index && texts != eval->waits_for.end() &&
           std::ranges::any_of(texts->second, model::is_turn_wait);
  });
}

// Whether depends_on may hold the sibling back until the group has had its turn. Waiting for that sibling
// would be a deadlock. It can also run through the turns of another set of siblings.
bool Turns::starts_after(const std::string& sibling, const std::string& group) const {
  if (members_.at(sibling).dependencies.empty()) return false;
  std::set<std::string> seen;
  for (std::vector<const model::TaskGroup*> open{members_.at(sibling).group}; !open.empty();) {
    const auto& texts = open.back()->depends_on;
    open.pop_back();
    for (const auto& text : texts)
      if (const auto wanted = model::read_dependency(text); wanted && seen.insert(wanted->group).second)
        if (const auto* next = job_.group(wanted->group)) open.push_back(next);
  }
  return std::ranges::any_of(seen, [&](const std::string& name) {
    const auto member = members_.find(name);
    return member != members_.end() && !member->second.queued.empty() && !siblings_.at(group).contains(name);
  });
}

// Among groups whose checks fail, one has to be the first. So they do not wait for each other's checks.
std::vector<std::string> Turns::ailing_siblings(const std::string& group) const {
  const bool fails_too = members_.at(group).failing > 0;
  std::vector<std::string> out;
  for (const auto& name : siblings_.at(group)) {
    const auto& sibling = members_.at(name);
    const bool complete = sibling.working + (fails_too ? sibling.failing : 0) >= sibling.needed;
    if ((sibling.unproven || !complete) && !starts_after(name, group)) out.push_back(name);
  }
  return out;
}

std::vector<std::string> Turns::awaited(const std::string& group) const {
  const auto own = members_.find(group);
  if (own == members_.end() || own->second.queued.empty()) return {};
  if (auto ailing = ailing_siblings(group); !ailing.empty()) return ailing;
  // Of those that could go, one that has begun is first, and then the order of the job decides.
  const auto rank = [](const Member& member) { return std::pair(!member.begun, member.group); };
  const Member* first = &own->second;
  for (const auto& name : siblings_.at(group))
    if (const auto& sibling = members_.at(name); !sibling.queued.empty() && sibling.dependencies.empty() &&
                                                 rank(sibling) < rank(*first) &&
                                                 ailing_siblings(name).empty())
      first = &sibling;
  if (first == &own->second) return {};
  return {first->group->name};
}

std::vector<std::string> Turns::missing(const std::string& group) const {
  const auto own = members_.find(group);
  if (own == members_.end() || own->second.queued.empty()) return {};
  auto out = own->second.dependencies;
  for (const auto& sibling : awaited(group)) out.push_back(model::turn_wait(sibling));
  return out;
}

std::vector<std::string> Turns::hold(GroupWork& work) const {
  const auto& name = work.group->name;
  const auto own = members_.find(name);
  if (own == members_.end()) return {};
  auto out = missing(name);
  // A group that moves while it waits for its turn keeps its version, since the new one may be about to fail.
  for (auto& place : work.place)
    if (!place.job && !place.canary && !place.reschedule && place.previous && !own->second.begun &&
        !is_current(*place.previous, job_) && has_waited(name) && !ailing_siblings(name).empty())
      place.job = version_to_keep(*place.previous, job_);
  if (out.empty()) return out;
  const auto queued = std::stable_partition(
      work.replace.begin(), work.replace.end(),
      [&](const Place& place) { return !own->second.queued.contains(place.previous->id); });
  const auto broken = static_cast<std::size_t>(queued - work.replace.begin());
  work.replace_max = std::min(work.replace_max, broken);
  if (broken == 0)
    std::erase_if(work.place, [](const Place& place) { return place.canary && !place.previous; });
  return out;
}

}  // namespace core::sched
