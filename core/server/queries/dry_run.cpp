// SPDX-License-Identifier: MPL-2.0
#include "core/server/queries/dry_run.h"

#include <algorithm>
#include <utility>

#include "core/api/diff.h"
#include "core/base/json_members.h"
#include "core/base/limits.h"
#include "core/model/cluster/overlay.h"
#include "core/model/job/derived/children.h"
#include "core/sched/remedy.h"
#include "core/sched/scheduler.h"
#include "core/server/commands/commands.h"
#include "core/server/feature_table.h"

namespace core::server {
namespace {

// The view with one job added or replaced.
class Registered final : public model::StateView {
 public:
  Registered(const model::StateView& base, model::JobPtr job) : base_(base), job_(std::move(job)) {}

  Index index() const override { return base_.index(); }
  model::NodePtr node(const NodeId& id) const override { return base_.node(id); }
  model::JobPtr job(const model::JobKey& job) const override {
    return job == model::key(*job_) ? job_ : base_.job(job);
  }
  model::EvalPtr eval(const EvalId& id) const override { return base_.eval(id); }
  model::AllocPtr alloc(const AllocId& id) const override { return base_.alloc(id); }
  model::RequestPtr request(const RequestId& id) const override { return base_.request(id); }
  void each_node(const std::function<void(const model::NodePtr&)>& visit) const override {
    base_.each_node(visit);
  }
  void each_job(const std::function<void(const model::JobPtr&)>& visit) const override {
    base_.each_job(visit);
  }
  void each_eval(const std::function<void(const model::EvalPtr&)>& visit) const override {
    base_.each_eval(visit);
  }
  std::vector<model::AllocPtr> allocs_on(const NodeId& node) const override { return base_.allocs_on(node); }
  std::vector<model::AllocPtr> allocs_of(const model::JobKey& job) const override {
    return base_.allocs_of(job);
  }
  std::vector<model::AllocPtr> allocs_of(const EvalId& eval) const override { return base_.allocs_of(eval); }
  void each_brief_on(const NodeId& node, const model::VisitBrief& visit) const override {
    base_.each_brief_on(node, visit);
  }
  std::vector<model::AllocPtr> stopping_on(const NodeId& node) const override {
    return base_.stopping_on(node);
  }
  std::vector<model::EvalPtr> evals_of(const model::JobKey& job) const override {
    return base_.evals_of(job);
  }
  model::DeploymentPtr deployment(const DeploymentId& id) const override { return base_.deployment(id); }
  std::vector<model::DeploymentPtr> deployments_of(const model::JobKey& job) const override {
    return base_.deployments_of(job);
  }
  void each_deployment(const std::function<void(const model::DeploymentPtr&)>& visit) const override {
    base_.each_deployment(visit);
  }
  std::vector<model::RegistrationPtr> services_of(const AllocId& alloc) const override {
    return base_.services_of(alloc);
  }
  model::RecordPtr record(const model::RecordKey& key) const override { return base_.record(key); }
  void each_record(model::RecordKind kind,
                   const std::function<void(const model::RecordPtr&)>& visit) const override {
    base_.each_record(kind, visit);
  }
  Index records_index() const override { return base_.records_index(); }
  std::size_t node_count() const override { return base_.node_count(); }
  model::Amount used_on(const NodeId& node) const override { return base_.used_on(node); }
  void each_use(const std::function<void(const NodeId&, const model::Amount&)>& visit) const override {
    base_.each_use(visit);
  }

 private:
  const model::StateView& base_;
  model::JobPtr job_;
};

// The job as it would be stored: an unchanged job keeps its version.
model::JobPtr next_version(const model::JobPtr& stored, model::Job job, Index next) {
  if (stored && !stored->stop && model::same_spec(*stored, job)) return stored;
  job.version = stored ? stored->version + 1 : 0;
  job.create_index = stored ? stored->create_index : next;
  job.modify_index = job.job_modify_index = next;
  return std::make_shared<const model::Job>(std::move(job));
}

struct Registering {
  model::JobPtr stored;  // null: the job is new
  model::JobPtr job;
  model::Evaluation eval;
  std::vector<std::string> warnings;
};

// Periodic and parameterized jobs are not scheduled themselves: their evaluation is one that a child would
// get.
Result<Registering> prepared(const model::StateView& view, model::Job job, const std::string& region,
                             Rng& rng, WallTime now, bool memory_max = false) {
  UuidSeries ids(0);
  Setting setting{.view = view, .rng = rng, .eval_ids = ids, .now = now, .region = region};
  setting.memory_max = memory_max;
  TRY(auto prepared, prepare(RegisterJob{.job = std::move(job),
                                         .enforce_index = false,
                                         .job_modify_index = {},
                                         .preserve_counts = false},
                             setting));
  auto& event = std::get<Write>(prepared).event.as<model::JobRegistered>();
  Registering out;
  out.warnings = std::move(std::get<Write>(prepared).answer.warnings);
  out.stored = view.job(model::key(event.job));
  out.job = next_version(out.stored, std::move(event.job), view.index().next());
  out.eval = event.evals.empty() ? make_eval(*out.job, model::trigger::kJobRegister, setting)
                                 : std::move(event.evals.front());
  return out;
}

struct Tally {
  std::uint64_t there = 0, stopped = 0, migrated = 0, updated_in_place = 0, replaced = 0, placed = 0,
                canaries = 0, failed = 0, disconnected = 0, reconnected = 0, preempted = 0;
};

// Placements first fill places that are empty; the others replace running allocations. Those that found no
// node are counted like the rest.
model::DesiredUpdates in_all(const Tally& tally, std::uint64_t wanted) {
  const auto stays = tally.there - tally.stopped, made = tally.placed + tally.failed;
  model::DesiredUpdates out;
  out.stop = tally.stopped;
  out.in_place = tally.updated_in_place;
  out.place = std::min(made, wanted > stays ? wanted - stays : 0);
  out.canary = tally.canaries;
  out.migrate = std::min(tally.migrated, made - out.place);
  out.destructive = made - out.place - out.migrate;
  const auto touched = out.in_place + out.migrate + out.destructive;
  out.ignore = stays > touched ? stays - touched : 0;
  out.disconnect = tally.disconnected;
  out.reconnect = tally.reconnected;
  out.preemptions = tally.preempted;
  return out;
}

std::map<std::string, model::DesiredUpdates> count(const model::StateView& view, const model::Job& job,
                                                   const sched::Decision& decision) {
  std::map<std::string, Tally> tallies;
  for (const auto& group : job.groups) tallies[group.name];
  for (const auto& alloc : view.allocs_of(model::key(job)))
    if (!alloc->terminal()) ++tallies[alloc->task_group].there;
  for (const auto& stop : decision.plan.stops) {
    const auto alloc = view.alloc(stop.id);
    if (!alloc || alloc->terminal()) continue;
    auto& tally = tallies[alloc->task_group];
    if (stop.description == model::desired::kUpdating) {
      ++tally.replaced;
      continue;
    }
    if (stop.only_notes()) {
      if (stop.rejoined) ++tally.reconnected;
      if (stop.client_status == model::ClientStatus::unknown) ++tally.disconnected;
      continue;
    }
    ++(stop.description == model::desired::kMigrating ? tally.migrated : tally.stopped);
  }
  for (const auto& placement : decision.plan.placements) {
    auto& tally = tallies[decision.plan.groups[placement.group].name];
    tally.preempted += placement.preempted.size();
    if (placement.canary) ++tally.canaries;
    // A system job's canary replaces what runs on its node.
    if (view.alloc(placement.id))
      ++tally.updated_in_place;
    else if (!placement.canary || job.everywhere(decision.plan.groups[placement.group].name))
      ++tally.placed;
  }
  for (const auto& [group, metrics] : decision.eval.failed_groups)
    tallies[group].failed += static_cast<std::uint64_t>(metrics.coalesced_failures + 1);
  std::map<std::string, model::DesiredUpdates> out;
  for (const auto& [name, tally] : tallies) {
    const auto* const group = job.group(name);
    // A system job runs everywhere: what it places and does not replace is what was missing.
    const auto wanted = group == nullptr ? 0
                        : job.everywhere(*group)
                            ? tally.there - tally.stopped - tally.replaced + tally.placed + tally.failed
                            : static_cast<std::uint64_t>(group->count.value_or(1));
    out.emplace(name, in_all(tally, wanted));
  }
  return out;
}

void write_preempted(json::Writer& w, const model::StateView& view, const model::Plan& plan) {
  std::vector<model::Allocation> victims;
  for (const auto& placement : plan.placements)
    for (const auto& id : placement.preempted)
      if (const auto victim = view.alloc(id)) victims.push_back(model::preempted(*victim, placement.id));
  if (victims.empty()) return w.null();
  w.begin_array();
  for (const auto& victim : victims) w.raw(model::alloc_stub_to_api(victim, victim.job->type));
  w.end_array();
}

using Remedies = std::map<std::string, std::vector<std::string>>;  // by group

// What would help the groups that are not placed in full, once the rest of the plan has taken its room.
Remedies remedies_of(const model::StateView& view, const model::Job& job, const sched::Decision& decision,
                     const sched::Options& options, Rng& rng) {
  Remedies out;
  if (decision.eval.failed_groups.empty()) return out;
  model::Overlay planned(view);
  planned.add(decision.plan);
  const sched::Fleet fleet(planned);
  std::size_t tried = 0;
  for (std::size_t i = 0; i < job.groups.size() && tried < limits::kRemediedGroupsMax; ++i) {
    if (!decision.eval.failed_groups.contains(job.groups[i].name)) continue;
    ++tried;
    if (auto remedy = first_text(&Feature::server, &FeatureTable::remedy_for_plan, view, job, job.groups[i]);
        !remedy.empty())
      out[job.groups[i].name] = {std::move(remedy)};
    else if (auto found = sched::remedies(fleet, job, i, options, rng); !found.empty())
      out.emplace(job.groups[i].name, std::move(found));
  }
  return out;
}

std::string answer_of(const model::StateView& view, const sched::Decision& decision, const Remedies& remedies,
                      const std::map<std::string, model::DesiredUpdates>& updates,
                      const std::optional<model::JobDiff>& diff, Index job_modify_index,
                      std::optional<WallTime> next_launch, const std::string& warnings) {
  json::Writer w;
  const auto member = [&](const char* name, const auto& value) {
    w.key(name);
    core::encode(w, value);
  };
  w.begin_object();
  w.key("Annotations");
  w.begin_object();
  member("DesiredTGUpdates", updates);
  w.key("PreemptedAllocs");
  write_preempted(w, view, decision.plan);
  w.end_object();
  member("FailedTGAllocs", decision.eval.failed_groups);
  if (!remedies.empty()) member("Remedies", remedies);
  if (!decision.eval.waits_for.empty()) member("WaitsFor", decision.eval.waits_for);
  member("JobModifyIndex", job_modify_index);
  member("CreatedEvals", decision.follow_ups);
  member("Diff", diff);
  member("NextPeriodicLaunch", Timestamp{next_launch.value_or(WallTime{})});
  member("Warnings", warnings);
  member("Index", job_modify_index);
  w.end_object();
  return w.take();
}

// Adds what only the registration would say to the answer.
std::string with_registration(std::string answer, const std::vector<std::string>& warnings, bool disabled) {
  if (warnings.empty() && !disabled) return answer;
  json::Writer w;
  {
    JsonMembers members(w, answer);
    if (!warnings.empty()) members.add("RegistrationWarnings", warnings);
    if (disabled) members.add("RegistrationDisabled", true);
  }
  return w.take();
}

}  // namespace

Result<DryRunAnswer> dry_run(const model::StateView& view, PlanJob request, Rng rng, WallTime now,
                             const model::SchedulerConfig& config) {
  const auto region = request.job.region;
  TRY(const auto registering,
      prepared(view, std::move(request.job), region, rng, now, config.memory_oversubscription));
  const auto& [stored, job, eval, warnings] = registering;
  const Registered registered(view, job);
  auto options = sched::options_of(config);
  options.follow_depends_on = false;  // to show whether the groups that would wait have room
  options.follow_prefetch = false;    // to show the replacements that follow it
  const auto decision = sched::schedule(eval, registered, rng, now, options);
  const auto remedies = remedies_of(registered, *job, decision, options, rng);
  const auto updates = count(registered, *job, decision);
  std::optional<model::JobDiff> diff;
  if (request.diff) {
    diff = model::diff(stored.get(), *job);
    model::annotate(*diff, updates);
  }
  const auto index = stored ? stored->job_modify_index : Index{};
  auto answer = answer_of(view, decision, remedies, updates, diff, index, model::next_launch(*job, now),
                          request.warnings);
  return DryRunAnswer{.json = with_registration(std::move(answer), warnings, config.reject_job_registration),
                      .job_modify_index = index};
}

Result<model::JobPtr> as_registered(const model::StateView& view, model::Job job, const std::string& region,
                                    Rng& rng, WallTime now) {
  TRY(auto registering, prepared(view, std::move(job), region, rng, now));
  return std::move(registering.job);
}

}  // namespace core::server
