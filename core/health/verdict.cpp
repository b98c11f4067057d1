// SPDX-License-Identifier: MPL-2.0
#include "core/health/verdict.h"

#include <algorithm>
#include <format>
#include <map>
#include <set>

#include "core/base/limits.h"
#include "core/base/text/join.h"
#include "core/base/text/utf8.h"
#include "core/health/disks.h"
#include "core/health/placement.h"
#include "core/health/problems.h"
#include "core/health/routes.h"
#include "core/health/runs.h"
#include "core/health/waits.h"
#include "core/model/alloc/absence.h"
#include "core/model/alloc/task_clock.h"
#include "core/model/alloc/task_end.h"
#include "core/model/cluster/predecessors.h"
#include "core/model/job/after.h"
#include "core/model/job/depends_on.h"
#include "core/model/settings/restore_roll.h"

namespace core::health {
namespace {

// An ended allocation may have been read from the disk.
constexpr std::size_t kWorkOfEnded = 8;

using model::AllocPtr;
using model::ClientStatus;
using model::Health;

constexpr Duration kEvalTimeout = 1min;
constexpr Duration kRecheckAwaited = 5s;  // other jobs change without a change of this one
// A template's change is named as a cause if the problem begins within this time.
constexpr Duration kChangeWindow = 10min;

struct Tally {
  std::int64_t ready = 0, live = 0;
  std::vector<std::pair<AllocPtr, Instance>> affected;  // instances that are not ready, or have a remark
};

class Judge {
 public:
  Judge(const model::StateView& view, const model::Job& job, WallTime now)
      : view_(view),
        job_(job),
        now_(now),
        stored_(model::stored_health(view, key(job))),
        changed_(job.submit_time) {
    if (stored_ != nullptr && stored_->job_modify_index < job.create_index) stored_ = nullptr;
  }

  Verdict run() && {
    out_.ns = job_.ns;
    out_.job_id = job_.id;
    out_.parent_id = job_.parent_id;
    out_.job_modify_index = job_.job_modify_index;
    if (job_.stop)
      out_.health = Health::stopped;
    else if (job_.starts_others())
      judge_children();
    else
      judge_instances();
    conclude();
    return std::move(out_);
  }

 private:
  void find(Health health, Cause cause) { findings_.push_back({health, std::move(cause)}); }
  void take(Findings more) {
    for (auto& one : more.all) findings_.push_back(std::move(one));
    if (more.changes_at) recheck_at(*more.changes_at);
  }
  void recheck_at(WallTime at) { out_.changes_at = std::min(out_.changes_at.value_or(at), at); }
  bool was(Health health) const { return stored_ != nullptr && stored_->health == health; }

  void conclude() {
    if (!findings_.empty()) out_.health = std::ranges::max_element(findings_, {}, &Finding::health)->health;
    // Each instance that is only starting has a finding without a text.
    std::erase_if(findings_, [](const Finding& one) { return one.cause.text.empty(); });
    std::ranges::stable_sort(findings_, std::ranges::greater(), [](const Finding& one) {
      return std::pair(one.health, one.cause.kind != CauseKind::none);
    });
    out_.since = was(out_.health) ? stored_->since : Timestamp{std::min(changed_, now_)};
    for (auto& [health, cause] : findings_) {
      if (out_.causes.size() == limits::kHealthCausesMax) break;
      if (needs_attention(health) && !cause.alloc.empty() && !cause.template_change)
        add_template_change(cause);
      out_.causes.push_back(std::move(cause));
    }
    if (out_.causes.empty()) return;
    const auto& first = out_.causes.front();
    out_.reason = utf8::repaired(std::string_view(first.text).substr(0, limits::kHealthReasonBytesMax));
    if (first.template_change)
      out_.reason += std::format(", after a change of {}", join(first.template_change->sources, ", "));
    if (first.kind != CauseKind::none && job_.parent_id.empty()) {
      out_.problem = job_problem(view_, job_, out_, first, homeless_);
      if (job_.groups.size() > 1 && !job_.ends()) out_.problem->groups.assign(down_.begin(), down_.end());
    }
  }

  // The allocation that saw the change may have failed since, and been replaced.
  void add_template_change(Cause& cause) const {
    auto alloc = view_.alloc(cause.alloc);
    for (int generation = 0; alloc && generation < 8 && !cause.template_change; ++generation) {
      for (const auto& [name, task] : model::by_leader_clock(alloc->task_states))
        if (task.template_change && out_.since.at - task.template_change->time < kChangeWindow)
          cause.template_change = task.template_change;
      alloc = alloc->reschedule_tracker ? view_.alloc(*alloc->previous_allocation) : nullptr;
    }
  }

  // ---- periodic and parameterized jobs

  void judge_children() {
    const auto runs = runs_of(view_, job_, now_);
    out_.work += runs.work;
    for (const auto& child : runs.live) adopt(*child);
    if (runs.finished) adopt(*runs.finished);
    for (const auto& child : runs.failed) adopt(*child, Health::degraded);
    // The failed run has been collected as garbage, and none has followed it.
    if (!runs.finished && was(Health::last_run_failed) && findings_.empty())
      find(Health::last_run_failed, {.text = stored_->reason, .kind = CauseKind::run_failed});
    if (runs.changes_at) recheck_at(*runs.changes_at);
    take(judge_schedule(view_, job_, runs, now_));
  }

  void adopt(const model::Job& child, Health at_worst = Health::last_run_failed) {
    auto verdict = judge(view_, child, now_);
    out_.work += verdict.work;
    if (verdict.changes_at) recheck_at(*verdict.changes_at);
    changed_ = std::max(changed_, verdict.since.at);
    if (!needs_attention(verdict.health)) return;
    for (auto& cause : verdict.causes) {
      cause.text = child.id.text + ": " + cause.text;
      find(std::min(verdict.health, at_worst), std::move(cause));
    }
  }

  // ---- jobs with allocations

  void judge_instances() {
    const auto allocs = view_.allocs_of(key(job_));
    for (const auto& alloc : allocs) out_.work += alloc->client_terminal() ? kWorkOfEnded : 1;
    std::map<std::string_view, Tally> tallies;
    for (const auto& alloc : current(allocs)) count(alloc, tallies[alloc->task_group]);
    read_evals();
    std::size_t affected = 0;
    for (const auto& [group, tally] : tallies) affected += tally.affected.size();
    findings_.reserve(findings_.size() + affected + 1);
    for (const auto& group : job_.groups) {
      const auto before = std::ssize(findings_);
      judge_group(group, tallies[group.name]);
      if (tallies[group.name].ready == 0 &&
          std::any_of(findings_.begin() + before, findings_.end(),
                      [](const Finding& one) { return needs_attention(one.health); }))
        down_.insert(group.name);
    }
    if (!job_.ends()) {
      take(judge_emptiness(view_, job_, allocs, now_));
      take(judge_routes(view_, job_, allocs));
      return judge_deployment();
    }
    // A batch job is not deployed, and is not meant to have all its instances at any time.
    for (auto& finding : findings_)
      if (finding.health == Health::deploying) finding.health = Health::healthy;
    if (job_.status == model::JobStatus::dead) out_.health = Health::complete;
    if (std::ranges::none_of(findings_, [](const Finding& one) { return needs_attention(one.health); }))
      out_.ready = out_.wanted = 0;
  }

  // The allocations that stand for an instance: running ones, and those that ended badly and have no
  // successor.
  std::vector<AllocPtr> current(const std::vector<AllocPtr>& allocs) {
    std::vector<AllocPtr> out;
    std::map<std::pair<std::string_view, std::string_view>, Index> newest;
    const auto place = [&](const model::Allocation& alloc) {
      return std::pair(std::string_view(alloc.name),
                       job_.everywhere(alloc.task_group) ? std::string_view(alloc.node_id.text) : "");
    };
    const bool any_ended =
        std::ranges::any_of(allocs, [](const AllocPtr& alloc) { return has_ended_badly(*alloc); });
    for (const auto& alloc : allocs) {
      changed_ = std::max(changed_, alloc->modify_time);
      if (job_.everywhere(alloc->task_group) && alloc->job_version == job_.version)
        placed_.insert(alloc->task_group);
      if (any_ended && !alloc->is_canary())
        newest[place(*alloc)] = std::max(newest[place(*alloc)], alloc->create_index);
    }
    for (const auto& alloc : allocs) {
      const bool lost = alloc->client_status == ClientStatus::lost;
      if (model::is_spared(*alloc) && job_.everywhere(alloc->task_group)) continue;
      const bool superseded =
          !alloc->next_allocation->empty() || (any_ended && newest[place(*alloc)] > alloc->create_index);
      if (has_ended_badly(*alloc) ? superseded || (lost && job_.everywhere(alloc->task_group))
                                  : alloc->server_terminal())
        continue;
      if (alloc->terminal() &&
          (alloc->create_index < job_.create_index || (job_.ends() && alloc->job_version != job_.version)))
        continue;
      if (alloc->client_status != ClientStatus::complete || job_.ends() || is_done(*alloc))
        out.push_back(alloc);
    }
    return out;
  }

  // REQUIRES: the allocation is complete.
  bool is_done(const model::Allocation& alloc) const {
    const auto* group = job_.group(alloc.task_group);
    return group != nullptr && alloc.job_version == job_.version && model::may_complete(*group) &&
           !alloc.task_states.interrupted();
  }

  static bool has_ended_badly(const model::Allocation& alloc) {
    return alloc.client_status == ClientStatus::lost || alloc.client_status == ClientStatus::unknown ||
           (alloc.client_status == ClientStatus::failed && !alloc.server_terminal());
  }

  void count(const AllocPtr& alloc, Tally& tally) {
    auto instance = examine(*alloc, now_);
    if (instance.changes_at) recheck_at(*instance.changes_at);
    take(judge_firewall(view_, *alloc));
    take(judge_disk_use(view_, *alloc, now_));
    if (!alloc->terminal()) take(judge_disk(view_, *alloc, now_));
    if (instance.held && instance.condition == Condition::starting) note_hold(*alloc, instance);
    if (instance.condition == Condition::ready && instance.text.empty() && !job_.ends())
      take(judge_replacements(view_, *alloc, now_));
    out_.failing_checks += instance.failing_checks;
    ++tally.live;
    if (instance.condition == Condition::ready) ++tally.ready;
    if (!alloc->terminal() && alloc->job_version != job_.version) outdated_ = true;
    if (alloc->desired_transition.prefetch.value_or(false)) note_prefetch(*alloc);
    // Without this, a crash loop would seem to end each time that the allocation is rescheduled.
    if (instance.unproven && instance.condition <= Condition::starting && !alloc->terminal() &&
        was(Health::crash_loop) && stored_->job_modify_index == job_.job_modify_index)
      if (const auto previous = view_.alloc(*alloc->previous_allocation))
        if (auto before = examine(*previous, now_); before.condition >= Condition::failing)
          find(Health::crash_loop, cause_of(*previous, before));
    if (instance.condition != Condition::ready || !instance.text.empty())
      tally.affected.emplace_back(alloc, std::move(instance));
  }

  // The wait for a predecessor ends by itself, unlike that for a volume on a node that does not answer.
  void note_hold(const model::Allocation& alloc, Instance& instance) {
    auto awaited = model::RestoreHold(view_, alloc.node_id).of(alloc);
    if (!awaited) awaited = model::awaited_predecessor(alloc, view_);
    recheck_at(now_ + kRecheckAwaited);
    if (!awaited || !awaited->silent) return;
    instance.condition = Condition::waiting;
    instance.cause = CauseKind::start_stuck;
  }

  void note_prefetch(const model::Allocation& alloc) {
    const auto done = model::prefetched_of(alloc.task_states.unpack());
    if (!alloc.terminal() && alloc.job_version != job_.version &&
        (!done || done->job_modify_index != job_.job_modify_index.value))
      prefetching_ = true;
  }

  void read_evals() {
    for (const auto& eval : view_.evals_of(key(job_))) {
      ++out_.work;
      if (eval->status == model::EvalStatus::complete &&
          (!evaluated_ || evaluated_->create_index < eval->create_index))
        evaluated_ = eval;
      if (eval->status == model::EvalStatus::blocked &&
          (!blocked_ || blocked_->create_index < eval->create_index))
        blocked_ = eval;
      if (eval->status != model::EvalStatus::pending || eval->wait > Duration::zero() ||
          eval->wait_until.at.set())
        continue;
      pending_since_ = std::min(pending_since_.value_or(eval->create_time), eval->create_time);
    }
    if (blocked_) changed_ = std::max(changed_, blocked_->create_time);
  }

  void judge_group(const model::TaskGroup& group, const Tally& tally) {
    const auto* unplaced = blocked_ && blocked_->failed_groups.contains(group.name)
                               ? &blocked_->failed_groups.at(group.name)
                               : nullptr;
    const auto wanted = !job_.everywhere(group)
                            ? group.count.value_or(1)
                            : tally.live + (unplaced != nullptr ? unplaced->coalesced_failures + 1 : 0);
    const auto ready = std::min(tally.ready, wanted);
    out_.wanted += wanted;
    out_.ready += ready;
    const auto lacking = ready > 0 ? Health::degraded : Health::down;
    for (const auto& [alloc, instance] : tally.affected) {
      const bool surplus = ready == wanted && has_ended_badly(*alloc) && !alloc->is_canary();
      if (surplus || wanted == 0) continue;
      out_.node_lost = out_.node_lost || instance.node_lost;
      auto cause = cause_of(*alloc, instance);
      const auto health = health_of(*alloc, instance, lacking, ready > 0);
      if (health == Health::last_run_failed && cause.kind == CauseKind::task_failed)
        cause.kind = CauseKind::run_failed;
      if (ready == 0 && instance.condition == Condition::starting && !job_.ends())
        take(judge_outage(view_, *alloc, cause, now_));
      find(health, std::move(cause));
    }
    if (unplaced != nullptr || (ready < wanted && std::ranges::any_of(tally.affected, [](const auto& one) {
                                  return one.second.node_lost;
                                })))
      homeless_.push_back(&group);
    if (unplaced != nullptr)
      find(ready > 0 && ready < wanted && !job_.ends() ? Health::degraded : Health::blocked,
           {.text = unplaced_text(view_, job_, group, *unplaced), .kind = CauseKind::unplaced});
    else if (blocked_ && blocked_->waits_for.contains(group.name))
      for (const auto& awaited : blocked_->waits_for.at(group.name)) judge_wait(group, awaited);
    else if (tally.live < wanted || (tally.live == 0 && job_.everywhere(group)))
      judge_unscheduled(group, lacking);
  }

  Health health_of(const model::Allocation& alloc, const Instance& instance, Health lacking,
                   bool others_ready) const {
    if (job_.ends() && alloc.client_status == ClientStatus::failed) return Health::last_run_failed;
    switch (instance.condition) {
      case Condition::ready:
        return Health::degraded;
      case Condition::starting:
        return Health::deploying;
      case Condition::waiting:
        return others_ready && !job_.ends() ? Health::degraded : Health::blocked;
      case Condition::failing:
        return job_.ends() ? Health::degraded : lacking;
      case Condition::crash_loop:
        return Health::crash_loop;
    }
    UNREACHABLE();
  }

  void judge_wait(const model::TaskGroup& group, const std::string& text) {
    if (model::is_queue_wait(text))
      return find(Health::deploying, {.text = "queued behind earlier dispatches (max_running)"});
    // That group has a finding of its own if it is in trouble.
    if (model::is_group_wait(text))
      return find(Health::deploying, {.text = std::format("group {} waits for {}", group.name, text)});
    const auto awaited = model::read_awaited(text);
    const auto other = awaited.ok() ? view_.job({job_.ns, awaited->job}) : nullptr;
    const auto* health = other ? model::stored_health(view_, key(*other)) : nullptr;
    const auto fault = !other                                                 ? "does not exist"
                       : other->stop                                          ? "is stopped"
                       : health != nullptr && needs_attention(health->health) ? "needs attention"
                                                                              : "";
    const bool hopeless = *fault != '\0';
    find(hopeless ? Health::blocked : Health::deploying,
         {.text = std::format("group {} waits for {}{}{}", group.name, text,
                              hopeless ? ", and that job " : "", fault),
          .kind = hopeless ? CauseKind::dependency : CauseKind::none});
    recheck_at(now_ + kRecheckAwaited);
  }

  void judge_unscheduled(const model::TaskGroup& group, Health lacking) {
    if (pending_since_ && now_ - *pending_since_ >= kEvalTimeout)
      return find(
          Health::blocked,
          {.text = "no scheduler has taken the job's evaluation: see nomad operator scheduler get-config",
           .kind = CauseKind::unscheduled});
    if (pending_since_) recheck_at(*pending_since_ + kEvalTimeout);
    const auto deployment = latest_deployment();
    if (pending_since_ || blocked_ || (deployment && deployment->active()))
      return find(Health::deploying, {});
    if (job_.ends()) return;
    if (job_.everywhere(group)) return judge_nowhere(group);
    // A drain or a preemption stops an allocation a moment before its replacement is evaluated.
    if (now_ - changed_ >= kRecheckAwaited)
      return find(lacking,
                  {.text = "group " + group.name +
                           " lacks instances, and none is being placed: nomad job eval " + job_.id.text,
                   .kind = CauseKind::unscheduled});
    find(Health::deploying, {});
    recheck_at(changed_ + kRecheckAwaited);
  }

  // A system job that no node has ever taken. One whose nodes were all drained is no problem.
  void judge_nowhere(const model::TaskGroup& group) {
    if (group.count == 0 || placed_.contains(group.name) || !evaluated_) return;
    if (now_ - changed_ < kRecheckAwaited) return recheck_at(changed_ + kRecheckAwaited);
    const auto failed = evaluated_->failed_groups.find(group.name);
    find(Health::blocked,
         {.text = failed != evaluated_->failed_groups.end()
                      ? unplaced_text(view_, job_, group, failed->second)
                      : "group " + group.name + " runs nowhere: no node meets its constraints",
          .kind = CauseKind::unplaced});
  }

  model::DeploymentPtr latest_deployment() const {
    model::DeploymentPtr latest;
    for (const auto& one : view_.deployments_of(key(job_)))
      if (model::is_of(*one, job_) && (!latest || latest->create_index < one->create_index)) latest = one;
    return latest;
  }

  void judge_deployment() {
    const auto latest = latest_deployment();
    if (!latest) {
      if (outdated_ && pending_since_) find(Health::deploying, {});
      return;
    }
    changed_ = std::max(changed_, latest->modify_time);
    const auto summary = std::format("version {}: {}", latest->job_version, latest->status_description);
    if (latest->active()) {
      const bool remarkable = latest->status == model::DeploymentStatus::paused ||
                              std::ranges::any_of(latest->groups, [](const auto& group) {
                                return group.second.awaits_promotion();
                              });
      find(
          Health::deploying,
          {.text = prefetching_ ? std::format("fetching the images and artifacts of version {}", job_.version)
                   : remarkable ? summary
                                : ""});
      return take(judge_rollout(view_, *latest, now_));
    }
    if (latest->status != model::DeploymentStatus::failed) return;
    if (outdated_)
      find(Health::degraded,
           {.text = "an older version still runs, instead of " + summary, .kind = CauseKind::update_failed});
    // What is still starting has missed its deadline. Later replacements have their own.
    for (auto& [health, cause] : findings_) {
      const auto alloc =
          health == Health::deploying && !cause.alloc.empty() ? view_.alloc(cause.alloc) : nullptr;
      if (!alloc || *alloc->deployment_id != latest->id || alloc->is_healthy()) continue;
      health = out_.ready > 0 ? Health::degraded : Health::down;
      cause.kind = CauseKind::update_failed;
      if (cause.text.empty()) cause.text = "it has not become ready in " + summary;
    }
  }

  const model::StateView& view_;
  const model::Job& job_;
  WallTime now_;
  const model::JobHealth* stored_;
  WallTime changed_;  // the newest change of anything that was read
  model::EvalPtr blocked_, evaluated_;
  std::set<std::string> placed_;  // groups of a system job that have had allocations in this version
  std::set<std::string> down_;    // groups with a fault, and no instance that is ready
  std::vector<const model::TaskGroup*> homeless_;  // groups with an instance that lacks a node
  std::optional<WallTime> pending_since_;
  bool outdated_ = false, prefetching_ = false;
  std::vector<Finding> findings_;
  Verdict out_;
};

}  // namespace

Verdict judge(const model::StateView& view, const model::Job& job, WallTime now) {
  return Judge(view, job, now).run();
}

Cause cause_of(const model::Allocation& alloc, const Instance& instance) {
  Cause out{.text = instance.text,
            .alloc = alloc.id,
            .alloc_name = alloc.name,
            .node_name = alloc.node_name,
            .task = instance.task,
            .node = alloc.node_id,
            .check_fails = instance.failing_checks > 0,
            .kind = instance.cause,
            .progress = instance.progress};
  if (!instance.text.empty() && !instance.task.empty())
    out.restarts = static_cast<std::int64_t>(alloc.task_states.unpack()[instance.task].restarts);
  return out;
}

std::string cause_text(const Cause& cause) {
  if (cause.alloc.empty()) return cause.text;
  return std::format("allocation {} ({}) on {}: {}{}", cause.alloc.text.substr(0, 8), cause.alloc_name,
                     cause.node_name, cause.text, cause.progress.empty() ? "" : " (" + cause.progress + ")");
}

}  // namespace core::health
