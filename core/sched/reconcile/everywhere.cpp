// SPDX-License-Identifier: MPL-2.0
#include "core/sched/reconcile/everywhere.h"

#include <algorithm>
#include <map>
#include <set>

#include "core/model/alloc/task_end.h"
#include "core/model/settings/node_pool.h"
#include "core/sched/feasible/feasible.h"
#include "core/sched/feature_table.h"
#include "core/sched/reconcile/changes.h"

namespace core::sched {
namespace {

using model::Allocation;
using model::AllocPtr;
using model::ClientStatus;
using model::Job;

// Evaluations that only look for room, or continue an update, do not restart what has failed for good.
bool only_continues(const model::Evaluation& eval) {
  constexpr std::string_view kTriggers[] = {model::trigger::kQueuedAllocs,     model::trigger::kMaxPlans,
                                            model::trigger::kRollingUpdate,    model::trigger::kAllocFailure,
                                            model::trigger::kFailedFollowUp,   model::trigger::kPreemption,
                                            model::trigger::kDeploymentWatcher};
  return std::find(std::begin(kTriggers), std::end(kTriggers), eval.triggered_by) != std::end(kTriggers);
}

class EverywherePass {
 public:
  EverywherePass(const Job& job, std::size_t index, const Setting& setting, Reconciled& out)
      : job_(job),
        group_(job.groups[index]),
        setting_(setting),
        out_(out),
        feasibility_(setting.fleet, job, group_) {
    work_.group = &group_;
    work_.index = index;
    for (const auto& datacenter : setting.fleet.roster()->datacenters())
      in_reach_.push_back(in_datacenters(job, datacenter));
  }

  GroupWork run(const std::vector<AllocPtr>& allocs) {
    std::map<NodeId, std::vector<AllocPtr>> by_node;
    for (const auto& alloc : allocs) {
      work_.known = work_.known || is_current(*alloc, job_);
      by_node[alloc->node_id].push_back(alloc);
    }
    const auto& hosts = setting_.fleet.hosts();
    for (HostIndex host = 0; host < hosts.size(); ++host) {
      auto there = by_node.extract(hosts[host].node->id);
      look_at(host, there.empty() ? std::vector<AllocPtr>{} : std::move(there.mapped()));
    }
    for (const auto& [node, left] : by_node)
      for (const auto& alloc : left) lose(alloc);
    // Some nodes do not suit the job: that is normal, and not reported. If none does, this placement fails
    // and makes the scheduler record the reasons.
    if (!anywhere_ && slots() > 0) work_.place.push_back({.name = name(0), .previous = nullptr});
    if (stands_still(group_, setting_)) keep_versions();
    return std::move(work_);
  }

 private:
  std::uint64_t slots() const {
    return static_cast<std::uint64_t>(std::max<std::int64_t>(0, group_.count.value_or(1)));
  }
  std::string name(std::uint64_t slot) const { return model::alloc_name(job_.id, group_.name, slot); }
  bool reaches(HostIndex host) const {
    const auto& at = setting_.fleet.hosts()[host];
    return in_reach_[at.datacenter] && model::in_pool(job_, *at.node);
  }

  // Most allocations are of the same version, so each version is compared once.
  bool is_outdated(const Job& version) {
    const auto [known, added] =
        outdated_.try_emplace({version.create_index, version.job_modify_index}, false);
    if (added) known->second = needs_replacement(version, job_, group_.name);
    return known->second;
  }

  void look_at(HostIndex host, std::vector<AllocPtr> allocs) {
    const auto& at = setting_.fleet.hosts()[host];
    if (at.away) {
      for (const auto& alloc : allocs) lose(alloc);
      return;
    }
    // The newest last: it decides the state of its slot.
    std::sort(allocs.begin(), allocs.end(), [](const auto& a, const auto& b) {
      return std::tie(a->create_index, a->id) < std::tie(b->create_index, b->id);
    });
    const bool will_do = reaches(host) && feasibility_.refusal(host) == nullptr;
    std::map<std::string, AllocPtr> newest;
    std::map<std::string, bool> taken;
    for (const auto& alloc : allocs) {
      if (!alloc->terminal() || !is_of_purged_job(*alloc, job_)) newest[alloc->name] = alloc;
      if (!alloc->terminal() && keep(alloc, host, will_do, taken)) anywhere_ = true;
    }
    if (!at.takes_work || !will_do) return;
    anywhere_ = true;
    for (std::uint64_t slot = 0; slot < slots(); ++slot) {
      const auto before = newest.find(name(slot));
      if (taken[name(slot)] || (before != newest.end() && rests(before->second))) continue;
      work_.place.push_back(
          {.name = name(slot), .previous = before == newest.end() ? nullptr : before->second, .host = host});
    }
  }

  // False if the allocation is stopped, which frees its slot.
  bool keep(const AllocPtr& alloc, HostIndex host, bool will_do, std::map<std::string, bool>& taken) {
    const auto stop = [&](const char* why) {
      out_.stops.push_back({alloc, why});
      return false;
    };
    const auto slot = model::name_index(alloc->name);
    if (alloc->desired_transition.migrate.value_or(false)) return stop(model::desired::kTainted);
    if (!slot || *slot >= slots() || taken[alloc->name] || !reaches(host))
      return stop(model::desired::kNotNeeded);
    if (is_current(*alloc, job_)) {
      count(alloc);
    } else if ((!will_do || !setting_.fleet.hosts()[host].takes_work) && privileges_of(job_).keeps_outdated) {
      // No new allocation could replace this one.
    } else if (!will_do) {
      return stop(model::desired::kNotNeeded);
    } else if (!alloc->job || is_outdated(*alloc->job)) {
      if (!setting_.fleet.hosts()[host].takes_work) return stop(model::desired::kNotNeeded);
      work_.replace.push_back(
          {.name = alloc->name, .previous = alloc, .stop_previous = model::desired::kUpdating, .host = host});
    } else {
      work_.update.push_back(alloc);
    }
    return taken[alloc->name] = true;
  }

  // Whether the slot stays empty: the job is done there, or has failed for good and this evaluation does not
  // ask for another attempt.
  bool rests(const AllocPtr& last) {
    if (!last->terminal() || last->task_states.interrupted()) return false;
    if (!is_current(*last, job_) && !stands_still(group_, setting_)) return false;
    if (last->server_terminal() || last->client_status == ClientStatus::lost) return false;
    if (job_.ends() || has_completed(*last, group_)) return true;
    if (!only_continues(setting_.eval)) return false;
    count(last);
    return true;
  }

  // Counts what the deployment waits for.
  void count(const AllocPtr& alloc) {
    if (!is_deployed(*alloc, setting_)) return;
    if (alloc->is_canary()) work_.canaries.push_back(alloc);
    if (!alloc->is_healthy()) ++work_.unsettled;
    work_.unhealthy = work_.unhealthy || alloc->is_unhealthy();
  }

  // While the deployment stands still, a node gets back what it had, if that version still runs elsewhere.
  void keep_versions() {
    std::set<Index> running;
    for (const auto& place : work_.replace)
      if (place.previous->job) running.insert(place.previous->job->job_modify_index);
    for (const auto& alloc : work_.update) running.insert(alloc->job->job_modify_index);
    for (auto& place : work_.place)
      if (place.previous && place.previous->job && running.contains(place.previous->job->job_modify_index))
        place.job = version_to_keep(*place.previous, job_);
  }

  // The node is away, so no client will report the end: the allocation is lost, unless it may come back.
  void lose(const AllocPtr& alloc) {
    if (alloc->terminal() || may_come_back(alloc, setting_, out_)) return;
    // A deployment leaves out the nodes that are away, so it would succeed without this one's verdict.
    const bool is_on_trial = is_deployed(*alloc, setting_) && !alloc->is_healthy();
    out_.stops.push_back(
        {alloc, model::desired::kLost, true, is_on_trial ? std::nullopt : spared_until(*alloc, setting_)});
  }

  const Job& job_;
  const model::TaskGroup& group_;
  const Setting& setting_;
  Reconciled& out_;
  Feasibility feasibility_;
  std::vector<bool> in_reach_;  // by datacenter
  bool anywhere_ = false;
  GroupWork work_;
  std::map<std::pair<Index, Index>, bool> outdated_;
};

}  // namespace

GroupWork reconcile_everywhere(const Job& job, std::size_t group, const std::vector<AllocPtr>& allocs,
                               const Setting& setting, Reconciled& out) {
  return EverywherePass(job, group, setting, out).run(allocs);
}

}  // namespace core::sched
