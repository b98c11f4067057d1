// SPDX-License-Identifier: MPL-2.0
#include "core/leader/gc.h"

#include "core/base/limits.h"
#include "core/leader/node_data.h"
#include "core/model/alloc/hand_over.h"
#include "core/model/cluster/stopping.h"

#include <algorithm>
#include <set>
#include "core/model/job/depends_on.h"
#include "core/model/volume/csi_rules.h"
#include "core/sched/reconcile/reconcile.h"

namespace core::leader {
namespace {

using model::AllocPtr;
using model::EvalPtr;
using model::JobPtr;
using model::StateView;

// Whether an object last touched at `touched` is old enough. Objects without a time always are.
struct Cutoff {
  WallTime time;
  bool no_age = false;  // force-gc
  bool reached(WallTime touched) const { return no_age || touched <= time; }
};
Cutoff cutoff(WallTime now, Duration threshold, bool no_age) { return {now + -threshold, no_age}; }

// Whether the scheduler may still need this failed allocation, to reschedule it.
bool may_be_rescheduled(const model::Allocation& alloc, const model::Job& job, WallTime now) {
  if (alloc.client_status != model::ClientStatus::failed || !alloc.next_allocation->empty()) return false;
  const auto* group = job.group(alloc.task_group);
  if (!group || !group->reschedule_policy) return false;
  const auto& policy = *group->reschedule_policy;
  if (policy.unlimited.value_or(false)) return true;
  if (policy.attempts.value_or(0) == 0) return false;
  if (!alloc.reschedule_tracker || alloc.reschedule_tracker->events.empty()) return true;
  return now - alloc.reschedule_tracker->events.back().time <= policy.interval.value_or(Duration{});
}

bool collectable(const model::Allocation& alloc, const JobPtr& job, const Cutoff& cutoff, WallTime now) {
  if (!alloc.terminal() || !cutoff.reached(alloc.modify_time)) return false;
  if (alloc.client_status == model::ClientStatus::running) return false;
  if (!job || job->stop || job->status == model::JobStatus::dead) return true;
  if (alloc.desired_status == model::DesiredStatus::stop) return true;
  return !may_be_rescheduled(alloc, *job, now);
}

class Collector {
 public:
  Collector(const StateView& view, WallTime now, std::string_view kind)
      : view_(view), now_(now), kind_(kind) {}

  void jobs(const Cutoff& cutoff) {
    view_.each_job([&](const JobPtr& job) { try_job(job, cutoff); });
  }
  void evals(const Cutoff& cutoff, const Cutoff& of_batch) {
    batch_cutoff_ = of_batch;
    view_.each_eval([&](const EvalPtr& eval) { try_eval(*eval, cutoff); });
  }
  // Ended allocations whose evaluation an operator has deleted. Goes through all allocations, which would
  // stop a large cluster's leader for too long if it happened by itself.
  void orphans(const Cutoff& cutoff) {
    view_.each_node([&](const model::NodePtr& node) {
      for (const auto& alloc : view_.allocs_on(node->id))
        if (alloc->terminal() && !view_.eval(alloc->eval_id))
          try_alloc(*alloc, view_.job(alloc->job_key()), cutoff);
    });
  }
  void deployments(const Cutoff& cutoff) {
    view_.each_deployment([&](const model::DeploymentPtr& deployment) {
      if (deployment->active() || !cutoff.reached(deployment->modify_time)) return;
      // Only its deployment records that the job's current version has failed.
      const auto job = view_.job(deployment->job_key());
      if (job && model::is_of(*deployment, *job) && deployment->status == model::DeploymentStatus::failed)
        return;
      bool used = false;
      view_.each_brief_of(deployment->job_key(), [&](const model::AllocBrief& alloc) {
        used = used || (!alloc.terminal() && *alloc.read().deployment_id == deployment->id);
      });
      if (!used) deployments_.insert(deployment->id);
    });
  }
  // A node that may still write to a single-writer volume stays: without it, its claim would be released.
  void nodes(const Cutoff& cutoff) {
    std::set<NodeId> writers;
    model::each_csi_volume(view_, [&](const model::CsiVolume& volume, const model::RecordPtr&) {
      for (const auto& [alloc, claim] : volume.claims)
        if (model::holds_only_writer(claim)) writers.insert(claim.node);
    });
    view_.each_node([&](const model::NodePtr& node) {
      if (writers.contains(node->id)) return;
      if (node->status != model::NodeStatus::down || !cutoff.reached(node->status_updated_at)) return;
      if (view_.pick_on(node->id, model::is_live).empty() && !has_unsettled_data(view_, node->id))
        nodes_.push_back(node->id);
    });
  }
  std::vector<model::Event> events() const;

 private:
  // A job is collected with all its evaluations, allocations and deployments, or not at all.
  void try_job(const JobPtr& job, const Cutoff& cutoff) {
    const bool over = job->status == model::JobStatus::dead && (job->stop || job->ends());
    if (!over || !cutoff.reached(job->submit_time)) return;
    const auto evals = view_.evals_of(key(*job));
    const auto allocs = view_.allocs_of(key(*job));
    // Stopping makes a new version, so this job was registered stopped, and waits for its start.
    if (job->stop && job->version == 0 && allocs.empty() && job->parent_id.empty()) return;
    for (const auto& eval : evals)
      if (!eval->terminal() || !cutoff.reached(eval->modify_time)) return;
    for (const auto& alloc : allocs)
      if (may_still_run(*alloc) || has_awaited_data(*alloc) || !collectable(*alloc, job, cutoff, now_))
        return;
    for (const auto& alloc : allocs) allocs_.insert(alloc->id);
    for (const auto& eval : evals) evals_.insert(eval->id);
    for (const auto& deployment : view_.deployments_of(key(*job))) deployments_.insert(deployment->id);
    jobs_.push_back(key(*job));
  }

  void try_eval(const model::Evaluation& eval, const Cutoff& cutoff) {
    if (!eval.terminal() || !cutoff.reached(eval.modify_time) || evals_.contains(eval.id)) return;
    const auto job = view_.job(eval.job_key());
    // The status of a job that does not run is derived from its evaluations.
    bool all = !keeps_results(job) ||
               (job->type == model::JobType::batch && job->status == model::JobStatus::running &&
                batch_cutoff_.reached(eval.modify_time));
    // Then its allocations are of the job's current version, and stay. They need not be read from the disk.
    if (!all && eval.create_index >= job->job_modify_index) return;
    view_.each_brief_of(eval.id, [&](const model::AllocBrief& alloc) {
      all = alloc.terminal() && try_alloc(alloc.read(), job, cutoff) && all;
    });
    if (all) evals_.insert(eval.id);
  }

  bool try_alloc(const model::Allocation& alloc, const JobPtr& job, const Cutoff& cutoff) {
    if (may_still_run(alloc) || has_awaited_data(alloc) || (job && stays_ended(alloc, *job))) return false;
    const bool may_go = keeps_results(job)
                            ? of_older_job(alloc, *job, cutoff) || of_older_version(alloc, *job)
                            : collectable(alloc, job, cutoff, now_);
    if (may_go) allocs_.insert(alloc.id);
    return may_go;
  }

  // It holds its resources, and its successor waits for it.
  bool may_still_run(const model::Allocation& alloc) const {
    const auto node = model::is_stopping(alloc) ? view_.node(alloc.node_id) : nullptr;
    return node && !node->away();
  }

  // Its client deletes the directory of an allocation that the servers no longer know.
  bool has_awaited_data(const model::Allocation& alloc) const {
    return view_.node(alloc.node_id) &&
           (model::hand_over_of(alloc, view_) != model::HandOver::none ||
            model::has_data_left_behind(alloc, view_) || has_left_data_on_node(view_, alloc));
  }

  // Without it the scheduler would run a group again that may complete.
  static bool stays_ended(const model::Allocation& alloc, const model::Job& job) {
    if (job.stop || alloc.server_terminal() || !alloc.next_allocation->empty() ||
        !sched::is_current(alloc, job))
      return false;
    const auto* const group = job.group(alloc.task_group);
    return group != nullptr && model::may_complete(*group);
  }

  static bool keeps_results(const JobPtr& job) {
    return job && job->ends() && !(job->stop && job->status == model::JobStatus::dead);
  }

  // The allocations of a batch job are kept as long as the job, because without them the scheduler would do
  // the finished work again. Those of an earlier job with the same name may go.
  bool of_older_job(const model::Allocation& alloc, const model::Job& job, const Cutoff& cutoff) const {
    return alloc.job && alloc.job->create_index < job.create_index && alloc.terminal() &&
           cutoff.reached(alloc.modify_time);
  }

  // The scheduler ignores these: a new version does the work again.
  bool of_older_version(const model::Allocation& alloc, const model::Job& job) const {
    return job.type == model::JobType::batch && alloc.job_version < job.version && alloc.terminal() &&
           batch_cutoff_.reached(alloc.modify_time);
  }

  const StateView& view_;
  WallTime now_;
  Cutoff batch_cutoff_;
  std::string kind_;
  std::set<AllocId> allocs_;
  std::set<EvalId> evals_;
  std::set<DeploymentId> deployments_;
  std::vector<model::JobKey> jobs_;
  std::vector<NodeId> nodes_;
};

// Allocations go before their evaluations, and these before their jobs: if only the first events are
// committed, the next collection finds the rest through what is left.
std::vector<model::Event> Collector::events() const {
  std::vector<model::Event> out;
  model::Reaped reaped;
  std::size_t ids = 0;
  const auto flush = [&] {
    if (ids == 0) return;
    reaped.collected_by = kind_;
    out.emplace_back(std::exchange(reaped, {}));
    ids = 0;
  };
  const auto count = [&] {
    if (++ids == limits::kReapIdsMax) flush();
  };
  for (const auto& id : allocs_) reaped.allocs.push_back(id), count();
  for (const auto& id : evals_) reaped.evals.push_back(id), count();
  for (const auto& id : deployments_) reaped.deployments.push_back(id), count();
  for (const auto& id : jobs_) reaped.jobs.push_back(id), count();
  flush();
  for (std::size_t i = 0; i < nodes_.size(); i += limits::kReapIdsMax) {
    const auto end = std::min(i + limits::kReapIdsMax, nodes_.size());
    out.emplace_back(model::NodesDeregistered{.nodes = {nodes_.begin() + static_cast<std::ptrdiff_t>(i),
                                                        nodes_.begin() + static_cast<std::ptrdiff_t>(end)},
                                              .evals = {},
                                              .collected_by = kind_});
  }
  return out;
}

constexpr const char* kKinds[] = {model::core_job::kEvalGc, model::core_job::kJobGc,
                                  model::core_job::kDeploymentGc, model::core_job::kNodeGc};

}  // namespace

std::vector<model::Event> collect(std::string_view kind, const StateView& view, WallTime now,
                                  const GcConfig& config) {
  const bool all = kind == model::core_job::kForceGc;
  Collector collector(view, now, kind);
  if (all || kind == model::core_job::kJobGc) collector.jobs(cutoff(now, config.job_threshold, all));
  if (all || kind == model::core_job::kEvalGc)
    collector.evals(cutoff(now, config.eval_threshold, all), cutoff(now, config.batch_eval_threshold, all));
  if (all) collector.orphans(cutoff(now, config.eval_threshold, all));
  if (all || kind == model::core_job::kDeploymentGc)
    collector.deployments(cutoff(now, config.deployment_threshold, all));
  if (all || kind == model::core_job::kNodeGc) collector.nodes(cutoff(now, config.node_threshold, all));
  return collector.events();
}

GcSchedule::GcSchedule(GcConfig config, Instant now) : config_(config) {
  config_.interval = std::max(config_.interval, limits::kGcIntervalMin);
  for (const auto* kind : kKinds) deadlines_.set(kind, now + config_.interval);
}

std::vector<std::string> GcSchedule::take_due(Instant now) {
  auto due = deadlines_.take_due(now);
  for (const auto& kind : due) deadlines_.set(kind, now + config_.interval);
  return due;
}

}  // namespace core::leader
