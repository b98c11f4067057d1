// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/checks/job_checkers.h"

#include <algorithm>
#include <map>
#include <set>

#include "core/leader/launches.h"
#include "core/model/alloc/chain.h"
#include "core/model/job/usual_update.h"
#include "core/model/settings/epochs.h"
#include "core/sched/feature_table.h"
#include "core/sched/reconcile/changes.h"
#include "core/sched/reconcile/reconcile.h"
#include "core/sched/reconcile/reschedule.h"

namespace sim {
namespace {

// Of the job that is checked. They are read once, since unpacking them is most of the work.
using Allocs = std::vector<core::model::AllocPtr>;

// No two live allocations of a job have the same name. A canary has the name of the allocation that it may
// replace. Once it is promoted, only an allocation of an older version may still have this name. One that
// is drained with migrate.surge runs beside its replacement.
std::string check_names(const core::model::Job& job, const Allocs& allocs,
                        const core::model::StateView& state) {
  std::set<core::AllocId> promoted;
  for (const auto& deployment : state.deployments_of(core::model::key(job)))
    for (const auto& [name, group] : deployment->groups)
      if (group.promoted) promoted.insert(group.placed_canaries.begin(), group.placed_canaries.end());
  auto by_version = allocs;
  std::stable_sort(by_version.begin(), by_version.end(), [](const auto& x, const auto& y) {
    return core::sched::version_order(*x) < core::sched::version_order(*y);
  });
  std::map<std::pair<std::string, core::NodeId>, core::sched::VersionOrder>
      bearers;  // the newest of each name
  for (const auto& alloc : by_version) {
    if (alloc->terminal() || alloc->is_canary() || alloc->desired_transition.surge.value_or(false)) continue;
    const auto version = core::sched::version_order(*alloc);
    const auto [before, first] =
        bearers.try_emplace({alloc->name, job.everywhere() ? alloc->node_id : core::NodeId{}}, version);
    if (!first && (before->second == version || !promoted.contains(alloc->id)))
      return "two live allocations are called " + alloc->name;
    before->second = version;
  }
  return "";
}

// An allocation has the resources that its own version of the job asks for. A run of lego reserves none.
std::string check_resources(const core::model::Job& job, const Allocs& allocs) {
  for (const auto& alloc : allocs)
    if (core::model::amount(*alloc).cpu != (core::sched::privileges_of(job).reserves_nothing
                                                ? 0
                                                : alloc->job->groups[0].tasks[0].resources->cpu))
      return alloc->name + " has the resources of another job";
  return "";
}

// An allocation may replace another in that one's version, and then be updated in place to the newest.
bool took_on_version(const core::model::Allocation& alloc, const core::model::AllocPtr& before) {
  return before && alloc.alloc_modify_index > alloc.create_index &&
         !core::sched::needs_replacement(*before->job, *alloc.job, alloc.task_group);
}

// A job has at most one active deployment, and that has no more canaries than configured. Until the canaries
// are promoted, no other allocations of the new version are placed. Exceptions are allocations that existed
// before and are updated in place, replacements of lost ones, and those of system jobs on further nodes or
// after a purged job.
std::string check_deployments(const core::model::Job& job, const Allocs& allocs,
                              const core::model::StateView& state) {
  std::size_t active = 0;
  for (const auto& deployment : state.deployments_of(core::model::key(job))) {
    if (!deployment->active()) continue;
    if (++active > 1) return job.id.text + " has two deployments at a time";
    std::map<std::string, std::int64_t> canaries;
    for (const auto& alloc : allocs) {
      if (alloc->terminal() || *alloc->deployment_id != deployment->id) continue;
      const auto group = deployment->groups.find(alloc->task_group);
      if (group == deployment->groups.end() || !group->second.awaits_promotion()) continue;
      const auto before = state.alloc(*alloc->previous_allocation);
      const bool was_there =
          alloc->create_index < deployment->create_index || took_on_version(*alloc, before) ||
          (before && job.everywhere() && before->job->create_index < alloc->job->create_index) ||
          (before ? *before->desired_description != core::model::desired::kUpdating : job.everywhere());
      if (alloc->is_canary() && ++canaries[alloc->task_group] > group->second.desired_canaries)
        return job.id.text + " has too many canaries";
      if (!alloc->is_canary() && !was_there) return alloc->name + " follows a canary that was not promoted";
    }
  }
  return "";
}

// A deployment never has more replacements in a group that are not healthy than `max_parallel` allows.
// Replacements of lost or failed allocations do not count, nor of those that were stopped before the
// deployment began: it took nothing away there.
std::string check_pace(const core::model::Job& job, const Allocs& allocs,
                       const core::model::StateView& state) {
  for (const auto& deployment : state.deployments_of(core::model::key(job))) {
    std::map<std::string, std::int64_t> by_group;
    for (const auto& alloc : allocs) {
      if (alloc->terminal() || *alloc->deployment_id != deployment->id || alloc->is_healthy()) continue;
      const auto before = state.alloc(*alloc->previous_allocation);
      if (!before || *before->desired_description != core::model::desired::kUpdating ||
          std::min(alloc->create_index, before->alloc_modify_index) < deployment->create_index)
        continue;
      const auto unhealthy = ++by_group[alloc->task_group];
      if (unhealthy >
          core::model::update_of(*alloc->job, *alloc->job->group(alloc->task_group))->max_parallel)
        return job.id.text + " has " + std::to_string(unhealthy) + " replacements that are not healthy";
    }
  }
  return "";
}

// A deployment is successful only if all that it had placed and that still runs is healthy.
std::string check_success(const Allocs& allocs, const core::model::StateView& state) {
  for (const auto& alloc : allocs) {
    if (alloc->terminal() || alloc->is_healthy()) continue;
    const auto deployment = state.deployment(*alloc->deployment_id);
    if (deployment && deployment->status == core::model::DeploymentStatus::successful)
      return alloc->name + " is not healthy, but its deployment was successful";
  }
  return "";
}

std::vector<core::model::JobPtr> children_of(const core::JobId& parent, const core::model::StateView& state) {
  std::vector<core::model::JobPtr> out;
  state.each_job([&](const auto& child) {
    if (child->parent_id == parent.text) out.push_back(child);
  });
  return out;
}

std::string check_overlap(const core::model::Job& job, const core::model::StateView& state) {
  if (!job.periodic || !job.periodic->prohibit_overlap) return "";
  std::size_t running = 0;
  for (const auto& child : children_of(job.id, state)) {
    const auto allocs = state.allocs_of(core::model::key(*child));
    running +=
        std::any_of(allocs.begin(), allocs.end(), [](const auto& alloc) { return !alloc->terminal(); });
  }
  return running > 1 ? job.id.text + " has children that overlap" : "";
}

std::string check_max_running(const core::model::Job& job, const core::model::StateView& state) {
  if (!job.starts_others() || !job.parameterized || job.parameterized->max_running == 0) return "";
  const auto running = std::ranges::count_if(children_of(job.id, state), [&](const auto& child) {
    return std::ranges::any_of(state.allocs_of(core::model::key(*child)),
                               [](const auto& one) { return !one->terminal(); });
  });
  return running > job.parameterized->max_running ? job.id.text + " runs more children than max_running" : "";
}

// An allocation that is drained with surge is stopped for that only at the deadline, or for a healthy
// replacement.
std::string check_surge(const Allocs& allocs) {
  for (const auto& alloc : allocs) {
    const auto& marks = alloc->desired_transition;
    if (!marks.surge.value_or(false) || marks.migrate.value_or(false) ||
        *alloc->desired_description != core::model::desired::kMigrating)
      continue;
    // An update in place takes the verdict back.
    const auto relieves = [&](const auto& other) {
      return other->name == alloc->name && other->create_index > alloc->create_index &&
             other->create_index < alloc->alloc_modify_index &&
             (other->is_healthy() || other->alloc_modify_index >= alloc->alloc_modify_index);
    };
    if (std::ranges::none_of(allocs, relieves))
      return alloc->name + " was stopped before its replacement was healthy";
  }
  return "";
}

// Each child of the followed job that completed after the follower's registration has dispatched it once.
std::string check_chain(const core::model::Job& job, const core::model::StateView& state) {
  std::multiset<std::string> tokens;
  for (const auto& child : children_of(job.id, state)) tokens.insert(child->dispatch_token);
  for (const auto& followed : core::model::jobs_followed(job))
    for (const auto& child : children_of(followed, state)) {
      const auto allocs = state.allocs_of(core::model::key(*child));
      const bool complete = std::any_of(allocs.begin(), allocs.end(), [](const auto& alloc) {
        return alloc->client_status == core::model::ClientStatus::complete && !alloc->server_terminal();
      });
      const bool due =
          complete && child->status == core::model::JobStatus::dead && child->create_index > job.create_index;
      const auto made = tokens.count(core::model::next_in_chain(job, *child, {}).token);
      const bool ran = std::any_of(allocs.begin(), allocs.end(), [](const auto& alloc) {
        return alloc->client_status == core::model::ClientStatus::complete;
      });
      if (made <= (ran ? 1U : 0U) && (!due || made > 0)) continue;
      auto breach =
          job.id.text + " was dispatched " + std::to_string(made) + " times after " + child->id.text;
      for (const auto& group : child->groups)
        breach += "; " + group.name + " wants " + std::to_string(group.count.value_or(1));
      for (const auto& alloc : allocs)
        breach += "; " + alloc->id.text + " from entry " + core::to_string(alloc->create_index) + " is " +
                  std::string(core::to_word(alloc->client_status));
      return breach;
    }
  return "";
}

// Launches follow the schedule without gaps, unless so many were missed at once that only the last one was
// made up for. Launches between a snapshot and its restore are not made up for.
std::string check_launches(const core::model::Job& job, const core::model::StateView& state) {
  std::set<core::WallTime> launches;
  const auto restored = core::model::Epochs::of(state).current();
  for (const auto& child : children_of(job.id, state))
    if (child->create_index > restored)
      launches.insert({std::stoll(child->id.text.substr(child->id.text.rfind('-') + 1)) * 1'000'000'000});
  const core::WallTime* before = nullptr;
  for (const auto& launch : launches) {
    const auto next = before != nullptr ? core::model::next_launch(job, *before) : std::nullopt;
    if (next && *next != launch && launch - *before < (*next - *before) * core::leader::kMadeUpFor)
      return job.id.text + " was launched at " + core::format_rfc3339(*before) + " and then at " +
             core::format_rfc3339(launch);
    before = &launch;
  }
  return "";
}

// Every node that accepts work runs the job, or has run it if it is one that ends.
std::string check_everywhere(const core::model::Job& job, const core::model::StateView& state) {
  std::set<core::NodeId> live;
  for (const auto& alloc : state.allocs_of(core::model::key(job)))
    if (!alloc->terminal() || (job.ends() && !job.stop && core::sched::is_current(*alloc, job)))
      live.insert(alloc->node_id);
  if (job.stop) return live.empty() ? "" : job.id.text + " is stopped and still runs";
  std::string breach;
  state.each_node([&](const auto& node) {
    if (node->takes_work() && !live.contains(node->id))
      breach = job.id.text + " is not on " + node->name + " and nothing waits";
  });
  return breach;
}

// If a deployment fails before its canaries are promoted, nothing more of its version is placed: the job
// waits for a new version.
bool is_given_up(const core::model::Job& job, const core::model::StateView& state) {
  const auto deployments = state.deployments_of(core::model::key(job));
  return std::any_of(deployments.begin(), deployments.end(), [&job](const auto& deployment) {
    const auto& groups = deployment->groups;
    return is_of(*deployment, job) && deployment->status == core::model::DeploymentStatus::failed &&
           std::any_of(groups.begin(), groups.end(),
                       [](const auto& one) { return one.second.awaits_promotion(); });
  });
}

bool waits_for_capacity(const core::model::Job& job, const core::model::StateView& state) {
  for (const auto& eval : state.evals_of(core::model::key(job)))
    if (!eval->terminal()) return true;
  return false;
}

// A version that is not healthy stands until its deadline, which a jump of the clocks may have put far ahead.
// The deadline also counts from the end of the last allocation that was stopped.
bool awaits_deadline(const core::model::Job& job, const core::model::StateView& state, core::WallTime now) {
  const auto allocs = state.allocs_of(core::model::key(job));
  for (const auto& deployment : state.deployments_of(core::model::key(job))) {
    const auto& group = deployment->groups.begin()->second;
    const bool ended_ahead = std::any_of(allocs.begin(), allocs.end(), [&](const auto& alloc) {
      return alloc->server_terminal() && alloc->modify_time + group.progress_deadline > now;
    });
    if (deployment->active() && group.unhealthy_allocs > 0 &&
        (group.require_progress_by.at > now || ended_ahead))
      return true;
  }
  return false;
}

// Allocations that fail in a deployment that has failed are not replaced.
std::int64_t left_failed(const core::model::Job& job, const core::model::StateView& state) {
  const auto allocs = state.allocs_of(core::model::key(job));
  return std::count_if(allocs.begin(), allocs.end(), [&](const auto& alloc) {
    const auto deployment = state.deployment(*alloc->deployment_id);
    return alloc->client_status == core::model::ClientStatus::failed && !alloc->server_terminal() &&
           deployment && is_of(*deployment, job) &&
           deployment->status == core::model::DeploymentStatus::failed;
  });
}

// In an active deployment, the scheduler reschedules only what the leader has marked.
std::string check_marked(const core::model::Job& job, const core::model::StateView& state) {
  for (const auto& alloc : state.allocs_of(core::model::key(job))) {
    if (alloc->client_status != core::model::ClientStatus::failed || alloc->server_terminal()) continue;
    const auto deployment = state.deployment(*alloc->deployment_id);
    if (deployment && deployment->active() && core::sched::next_reschedule(*alloc) &&
        alloc->next_allocation->empty() && !alloc->desired_transition.reschedule.value_or(false))
      return alloc->name + " has failed, and is not marked for rescheduling";
  }
  return "";
}

std::string check_count(const core::model::Job& job, const core::model::StateView& state) {
  const auto allocs = state.allocs_of(core::model::key(job));
  const auto live =
      std::count_if(allocs.begin(), allocs.end(), [](const auto& one) { return !one->terminal(); });
  const auto wanted = job.stop ? 0 : *job.groups[0].count;
  const auto has =
      job.id.text + " has " + std::to_string(live) + " of " + std::to_string(wanted) + " allocations";
  if (live > wanted) return has;
  if (live + left_failed(job, state) < wanted && job.type == core::model::JobType::service &&
      !waits_for_capacity(job, state) && !is_given_up(job, state))
    return has + " and nothing waits";
  return "";
}

// The breach with what it takes to understand it: the job's newest deployment and its live allocations.
std::string explained(std::string breach, const core::model::Job& job, const core::model::StateView& state) {
  if (breach.empty()) return breach;
  breach += "; version " + std::to_string(job.version);
  for (const auto& deployment : state.deployments_of(core::model::key(job)))
    if (is_of(*deployment, job)) breach += ", deployment " + std::string(core::to_word(deployment->status));
  for (const auto& alloc : state.allocs_of(core::model::key(job)))
    if (!alloc->terminal())
      breach += "; " + alloc->name + " of version " + std::to_string(alloc->job_version) + " from entry " +
                core::to_string(alloc->create_index) + (alloc->is_canary() ? ", a canary" : "");
  return breach;
}

}  // namespace

std::string check_job(const core::model::Job& job, const core::model::StateView& state) {
  const auto allocs = state.allocs_of(core::model::key(job));
  for (const auto& breach :
       {check_names(job, allocs, state), check_resources(job, allocs), check_deployments(job, allocs, state),
        check_pace(job, allocs, state), check_success(allocs, state), check_overlap(job, state),
        check_max_running(job, state), check_surge(allocs)})
    if (!breach.empty()) return explained(breach, job, state);
  return "";
}

std::string check_plan(const core::model::Plan& plan, const core::model::StateView& state) {
  for (const auto& placement : plan.placements) {
    const auto previous = state.alloc(placement.previous_allocation);
    if (plan.groups[placement.group].job_version && previous && previous->job && !plan.is_for(*previous->job))
      return placement.name + " is planned in a version of a purged job";
  }
  return "";
}

std::string check_job_converged(const core::model::Job& job, const core::model::StateView& state,
                                core::WallTime now) {
  if (job.periodic) return job.periodic->prohibit_overlap ? "" : check_launches(job, state);
  if (job.starts_others()) return check_chain(job, state);
  if (auto breach = check_marked(job, state); !breach.empty())
    return explained(std::move(breach), job, state);
  if (awaits_deadline(job, state, now)) return "";
  if (job.everywhere()) return waits_for_capacity(job, state) ? "" : check_everywhere(job, state);
  return explained(check_count(job, state), job, state);
}

}  // namespace sim
