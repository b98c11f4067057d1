// SPDX-License-Identifier: MPL-2.0
#include "core/sched/scheduler.h"

#include <algorithm>
#include <array>
#include <optional>
#include <string_view>
#include <utility>

#include "core/base/uuid_order.h"
#include "core/model/alloc/absence.h"
#include "core/model/alloc/kept_container.h"
#include "core/sched/fleet/invariants.h"
#include "core/sched/reconcile/awaited.h"
#include "core/sched/reconcile/deploying.h"
#include "core/sched/reconcile/follow_up.h"
#include "core/sched/reconcile/prefetch.h"
#include "core/sched/reconcile/reconcile.h"
#include "core/sched/reconcile/reschedule.h"
#include "core/sched/reconcile/turns.h"

namespace core::sched {
namespace {

constexpr std::uint32_t kServiceAttempts = 5;
constexpr std::uint32_t kBatchAttempts = 2;

constexpr std::array<std::string_view, 4> kTypes{"service", "batch", "system", "sysbatch"};

constexpr std::array<std::string_view, 16> kTriggers{
    model::trigger::kJobRegister,       model::trigger::kJobDeregister,
    model::trigger::kNodeUpdate,        model::trigger::kNodeDrain,
    model::trigger::kRollingUpdate,     model::trigger::kQueuedAllocs,
    model::trigger::kMaxPlans,          model::trigger::kAllocFailure,
    model::trigger::kAllocStop,         model::trigger::kFailedFollowUp,
    model::trigger::kPeriodicJob,       model::trigger::kDeploymentWatcher,
    model::trigger::kDisconnectTimeout, model::trigger::kReconnect,
    model::trigger::kPreemption,        model::trigger::kScaling};

// Makes one decision. Stops go into the plan first, so that their replacements may use their room; then
// updates in place, then replacements, then what is new.
class Pass {
 public:
  Pass(const model::Evaluation& eval, const Fleet& fleet, Rng& rng, WallTime now, const Options& options)
      : fleet_(fleet),
        eval_(eval),
        rng_(rng),
        now_(now),
        options_(options),
        job_(fleet.view().job(eval.job_key())) {
    out_.eval = eval;
    out_.eval.failed_groups.clear();
    out_.eval.waits_for.clear();
    out_.eval.queued_allocations.clear();
    out_.eval.snapshot_index = fleet.view().index();
    out_.eval.modify_time = now;
    auto& plan = out_.plan;
    plan.eval_id = eval.id;
    plan.priority = eval.priority;
    plan.job = eval.job_key();
    plan.snapshot_index = fleet.view().index();
    if (!job_) return;
    plan.all_at_once = job_->all_at_once;
    plan.job_version = job_->version;
    plan.job_create_index = job_->create_index;
  }

  Decision run() {
    if (const auto why = unfit(); !why.empty()) return fail(why);
    allocs_ = fleet_.view().allocs_of(eval_.job_key());
    deploying_.emplace(job_.get(), eval_.job_key(), fleet_.view());
    auto work = reconcile(job_.get(), allocs_, {fleet_, eval_, now_, deploying_->current()});
    for (const auto& stop : work.stops) add(stop);
    for (auto& group : work.groups) begin(group);
    if (std::any_of(work.groups.begin(), work.groups.end(), has_work)) place_all(work);
    spare_unreplaced(work, out_.plan, fleet_.view());
    await(std::move(work.later));
    await_return(work);
    deploying_->finish(out_.plan, work.groups);
    out_.eval.deployment_id = deploying_->id();
    finish(work);
    out_.canceled = obsolete_evals(origin(), allocs_, out_.plan, fleet_.view());
    if (selector_) check(out_.plan, *job_, allocs_);
    // A selector for an older version does not know what the newest version takes.
    if (selector_ && older_.empty()) check(selector_->occupancy(), fleet_);
    return std::move(out_);
  }

 private:
  // A group that waits for other jobs stays out of the deployment. One that waits for other groups of its job
  // is part of it.
  void begin(GroupWork& work) {
    const auto wanted = work.place.size();
    auto missing = hold_waiting(work, *job_, allocs_, fleet_.view());
    if (missing.empty()) {
      deploying_->begin(work, eval_.id, rng_);
      const auto replaced = deploying_->replaced_after_canaries(work);
      if (options_.follow_depends_on) missing = hold_dependent(work, *job_, allocs_);
      if (missing.empty()) return;
      deploying_->expect_canaries(*work.group, replaced);
    }
    const auto& group = work.group->name;
    out_.eval.queued_allocations[group] = static_cast<std::int64_t>(wanted - work.place.size());
    out_.eval.waits_for.emplace(group, std::move(missing));
  }

  static bool has_work(const GroupWork& work) {
    return !work.update.empty() || !work.replace.empty() || !work.place.empty();
  }

  std::string unfit() const {
    if (std::find(kTriggers.begin(), kTriggers.end(), eval_.triggered_by) == kTriggers.end())
      return "scheduler cannot handle '" + eval_.triggered_by + "' evaluation reason";
    const auto& type = job_ ? job_->type.text() : eval_.type;
    if (std::find(kTypes.begin(), kTypes.end(), type) == kTypes.end())
      return "scheduler cannot handle job type '" + type + "'";
    return {};
  }

  Decision fail(const std::string& why) {
    out_.eval.status = model::EvalStatus::failed;
    out_.eval.status_description = why;
    return std::move(out_);
  }

  void add(const Stop& stop) {
    auto& out = out_.plan.stops.emplace_back();
    out.id = stop.alloc->id;
    out.node_id = stop.alloc->node_id;
    if (stop.alloc->server_terminal()) out.desired_status = stop.alloc->desired_status;
    out.description = stop.description;
    if (stop.lost) out.client_status = model::ClientStatus::lost;
  }

  void place_all(Reconciled& work) {
    selector_.emplace(fleet_, *job_, allocs_, options_, rng_);
    for (const auto& stop : work.stops) selector_->stop(*stop.alloc);
    for (auto& group : work.groups) update_in_place(group);
    for (auto& group : work.groups) deploying_->limit(group, allocs_);
    if (options_.follow_depends_on)  // a dry run shows what follows the wait
      for (auto& group : work.groups) deploying_->apply_hold(group);
    take_turns(work);
    for (auto& group : work.groups)
      if (options_.follow_prefetch && !deploying_->id_for(group.group->name)->empty())
        for (const auto& alloc : await_prefetch(group, *job_, fleet_.view())) note(*alloc).prefetch = true;
    auto most = out_.plan.placements.size();
    for (const auto& group : work.groups)
      most += group.place.size() + std::min(group.replace.size(), group.replace_max);
    out_.plan.placements.reserve(most);
    for (const auto& group : work.groups)
      for (const auto& place : group.place)
        if (place.job) place_older(work, group, place);
    for (auto& group : work.groups) replace(group);
    for (const auto& group : work.groups)
      for (const auto& place : group.place)
        if (!place.job) this->place(group, place);
    for (const auto& group : work.groups) fail_if_nowhere(group);
  }

  // REQUIRES: the plan's placements are its updates in place. A deployment that is paused or has failed
  // replaces nothing anyway.
  void take_turns(Reconciled& work) {
    const auto* deployment = deploying_->current();
    if (!options_.follow_depends_on || work.groups.size() < 2 ||
        (deployment != nullptr && deployment->status != model::DeploymentStatus::running))
      return;
    std::set<AllocId> updated;
    for (const auto& placement : out_.plan.placements) updated.insert(placement.id);
    const Turns turns(*job_, allocs_, fleet_.view(), updated);
    for (auto& group : work.groups)
      if (auto missing = turns.hold(group); !missing.empty())
        out_.eval.waits_for[group.group->name] = std::move(missing);
  }

  // Takes from work.replace what was tried. A system job's allocation that has no room on its node does not
  // hold the others back.
  void replace(GroupWork& work) {
    auto next = work.replace.begin();
    for (std::size_t gone = 0; next != work.replace.end() && gone < work.replace_max; ++next)
      if (place(work, *next) || !next->host) ++gone;
    work.replace.erase(work.replace.begin(), next);
  }

  // Allocations that cannot be updated in place are replaced, in the order of names like the others.
  void update_in_place(GroupWork& work) {
    for (const auto& alloc : work.update) {
      auto metrics = selector_->update_in_place(*alloc, work.index);
      if (metrics) {
        add_update(work, *alloc, *metrics);
        continue;
      }
      Place replacement{.name = alloc->name, .previous = alloc, .stop_previous = model::desired::kUpdating};
      if (job_->everywhere(*work.group)) replacement.host = fleet_.find(alloc->node_id);
      const auto index = [](const Place& place) { return model::name_index(place.name); };
      const auto at = std::upper_bound(work.replace.begin(), work.replace.end(), replacement,
                                       [&](const Place& a, const Place& b) { return index(a) < index(b); });
      work.replace.insert(at, std::move(replacement));
    }
  }

  // Whether there is room.
  bool place(const GroupWork& work, const Place& place) {
    auto& failed = out_.eval.failed_groups;
    const auto known = failed.find(work.group->name);
    const auto wish = this->wish(work, place);
    if (known != failed.end() && !place.stop_previous && !place.host && !selector_->succeeds_stopping(wish) &&
        !has_own_volumes(*work.group)) {  // nothing changed since: it would fail again
      ++known->second.coalesced_failures;
      ++out_.eval.queued_allocations[work.group->name];
      return false;
    }
    if (place.stop_previous) selector_->stop(*place.previous);
    auto found = place.host ? selector_->place_on(*place.host, wish) : selector_->place(wish);
    if (auto* choice = std::get_if<Selector::Choice>(&found)) {
      if (place.stop_previous) add(Stop{place.previous, place.stop_previous});
      add_placement(work, place, std::move(*choice));
      return true;
    }
    auto& metrics = std::get<Selector::Failure>(found).metrics;
    if (place.host && metrics.nodes_filtered > 0) {
      pass_over(work, place, metrics);
      return false;
    }
    if (place.stop_previous) selector_->resume(*place.previous);
    const auto [at, first] = failed.try_emplace(work.group->name, std::move(metrics));
    if (!first && place.host) add_counts(at->second, metrics);
    if (!first) ++at->second.coalesced_failures;
    ++out_.eval.queued_allocations[work.group->name];
    return false;
  }

  // A node that a rule like distinct_property excludes does not suit a system job, which is no failure.
  void pass_over(const GroupWork& work, const Place& place, const model::AllocMetric& metrics) {
    if (place.stop_previous) add(Stop{place.previous, model::desired::kNotNeeded});
    add_counts(passed_over_[work.index], metrics);
  }

  // Reports the nodes that were passed over if the group is left without any.
  void fail_if_nowhere(const GroupWork& work) {
    const auto& name = work.group->name;
    const auto passed = passed_over_.find(work.index);
    const auto& placed = out_.plan.groups;
    if (passed == passed_over_.end() || work.known || !work.replace.empty() ||
        std::any_of(placed.begin(), placed.end(), [&](const auto& group) { return group.name == name; }))
      return;
    if (out_.eval.failed_groups.try_emplace(name, passed->second).second)
      ++out_.eval.queued_allocations[name];
  }

  // Replaces a lost allocation in its older version. The newest version's placements cannot use that room,
  // either.
  void place_older(const Reconciled& work, const GroupWork& group, const Place& place) {
    const auto* const before = place.job->group(group.group->name);
    if (before == nullptr) return;
    const auto index = static_cast<std::size_t>(before - place.job->groups.data());
    auto& selector = older_[place.job->job_modify_index];
    if (!selector) {
      selector = std::make_unique<Selector>(fleet_, *place.job, allocs_, options_, rng_);
      for (const auto& stop : work.stops) selector->stop(*stop.alloc);
    }
    auto wish = this->wish(group, place);
    wish.group = index;
    auto found = place.host ? selector->place_on(*place.host, wish) : selector->place(wish);
    if (auto* choice = std::get_if<Selector::Choice>(&found)) {
      const auto& asked = selector->asked(index);
      selector_->occupy(*choice, this->wish(group, place), model::amount(asked, choice->held));
      if (place.stop_previous) add(Stop{place.previous, place.stop_previous});
      return add_placement(group, place, std::move(*choice), asked);
    }
    auto& metrics = std::get<Selector::Failure>(found).metrics;
    if (place.host && metrics.nodes_filtered > 0) return pass_over(group, place, metrics);
    const auto [at, first] = out_.eval.failed_groups.try_emplace(group.group->name, std::move(metrics));
    if (!first) ++at->second.coalesced_failures;
    ++out_.eval.queued_allocations[group.group->name];
  }

  // System jobs are placed on each node separately: adds one node's counts to those of the others.
  static void add_counts(model::AllocMetric& all, const model::AllocMetric& more) {
    all.nodes_evaluated += more.nodes_evaluated;
    all.nodes_filtered += more.nodes_filtered;
    all.nodes_exhausted += more.nodes_exhausted;
    const auto add = [](auto& to, const auto& from) {
      for (const auto& [key, count] : from) to[key] += count;
    };
    add(all.constraint_filtered, more.constraint_filtered);
    add(all.class_exhausted, more.class_exhausted);
    add(all.dimension_exhausted, more.dimension_exhausted);
  }

  static Selector::Wish wish(const GroupWork& work, const Place& place) {
    Selector::Wish wish{.group = work.index,
                        .name = place.name,
                        .penalty = {},
                        .preferred = model::noted_node(*work.group, place.name),
                        .canary = place.canary};
    if (!place.previous) return wish;
    wish.penalty = failed_nodes(*place.previous);
    if (place.previous->desired_transition.elsewhere.value_or(false))
      wish.penalty.push_back(place.previous->node_id);
    // That node has the instance's container, unless the instance has left it since.
    if (wish.preferred != place.previous->node_id || place.reschedule ||
        place.previous->desired_transition.elsewhere.value_or(false))
      wish.preferred.reset();
    const auto& disk = work.group->ephemeral_disk;
    const bool keeps_address = wish.penalty.empty() && model::has_nodes_address(*place.previous);
    if (place.prefetched || keeps_address || (disk && (disk->sticky || disk->migrate)))
      wish.preferred = place.previous->node_id;
    return wish;
  }

  // `job`: the older version it is of; null: the newest.
  std::uint32_t plan_group(const model::PlanGroup& asked, const model::Job* job) {
    auto& groups = out_.plan.groups;
    const auto version = job != nullptr ? std::optional(job->version) : std::nullopt;
    const auto known = std::find_if(groups.begin(), groups.end(), [&](const auto& g) {
      return g.name == asked.name && g.job_version == version;
    });
    if (known != groups.end()) return static_cast<std::uint32_t>(known - groups.begin());
    groups.push_back(asked);
    groups.back().job_version = version;
    if (job == nullptr) groups.back().deployment = deploying_->id_for(asked.name);
    return static_cast<std::uint32_t>(groups.size() - 1);
  }

  void add_placement(const GroupWork& work, const Place& place, Selector::Choice choice) {
    add_placement(work, place, std::move(choice), selector_->asked(work.index));
  }
  void add_placement(const GroupWork&, const Place& place, Selector::Choice choice,
                     const model::PlanGroup& asked) {
    const auto& node = *fleet_.hosts()[choice.host].node;
    auto& out = out_.plan.placements.emplace_back();
    last_placed_.text = make_uuid_after(last_placed_.text, rng_);
    out.id = last_placed_;
    out.group = plan_group(asked, place.job.get());
    out.canary = place.canary;
    out.name = place.name;
    out.node_id = node.id;
    out.node_name = node.name;
    out.networks = std::move(choice.networks);
    out.held = std::move(choice.held);
    out.metrics = choice.metrics;
    for (const auto& victim : choice.preempted) out.preempted.push_back(victim->id);
    if (!place.previous) return;
    out.previous_allocation = place.previous->id;
    if (place.reschedule) out.reschedule_tracker = next_tracker(*place.previous, now_);
  }

  void add_update(const GroupWork& work, const model::Allocation& alloc, const model::AllocMetric& metrics) {
    auto& out = out_.plan.placements.emplace_back();
    out.id = alloc.id;
    out.group = plan_group(selector_->asked(work.index), nullptr);
    out.name = alloc.name;
    out.node_id = alloc.node_id;
    out.node_name = alloc.node_name;
    out.networks = networks_of(alloc);
    out.held = *alloc.held;
    out.metrics = metrics;
    out.previous_allocation = *alloc.previous_allocation;
    out.reschedule_tracker = alloc.reschedule_tracker;
  }

  // A "stop" that leaves the allocation's desired status as it is.
  model::PlanStop& note(const model::Allocation& alloc) {
    auto& out = out_.plan.stops.emplace_back();
    out.id = alloc.id;
    out.node_id = alloc.node_id;
    out.desired_status = alloc.desired_status;
    out.description = *alloc.desired_description;
    return out;
  }

  // Failed allocations that are rescheduled later get the id of the evaluation that will do it.
  void await(std::vector<Later> later) {
    auto delayed = delayed_evals(origin(), std::move(later), rng_);
    std::map<AllocId, EvalId> evals;
    for (const auto& [alloc, eval] : delayed.waiting) evals.emplace(alloc->id, eval);
    for (auto& stop : out_.plan.stops)  // a note would undo the stop
      if (auto eval = evals.extract(stop.id)) stop.followup_eval = eval.mapped();
    for (const auto& [alloc, eval] : delayed.waiting)
      if (evals.contains(alloc->id)) note(*alloc).followup_eval = eval;
    std::move(delayed.evals.begin(), delayed.evals.end(), std::back_inserter(out_.follow_ups));
  }

  // Marks allocations on disconnected nodes as unknown: they may still run there. Those that came back with
  // their nodes, and stay, are marked as rejoined.
  void await_return(const Reconciled& work) {
    auto delayed = timeout_evals(origin(), work.away, rng_);
    std::map<AllocId, EvalId> evals;
    for (const auto& [alloc, eval] : delayed.waiting) evals.emplace(alloc->id, eval);
    for (const auto& away : work.away) {
      auto& out = note(*away.alloc);
      out.client_status = model::ClientStatus::unknown;
      out.description = model::desired::kUnknown;
      if (const auto eval = evals.find(away.alloc->id); eval != evals.end()) out.followup_eval = eval->second;
    }
    for (const auto& alloc : work.back) {
      auto& out = note(*alloc);
      out.description.clear();
      out.rejoined = true;
    }
    std::move(delayed.evals.begin(), delayed.evals.end(), std::back_inserter(out_.follow_ups));
  }

  void finish(const Reconciled& work) {
    auto& eval = out_.eval;
    for (const auto& group : work.groups) eval.queued_allocations.try_emplace(group.group->name, 0);
    const bool again = eval_.status == model::EvalStatus::blocked;
    if (eval.failed_groups.empty() && eval.waits_for.empty()) {
      end_complete();
    } else if (again) {
      note_classes(eval);
    } else {
      auto blocked = blocked_eval(origin(), rng_);
      blocked.failed_groups = eval.failed_groups;
      blocked.waits_for = eval.waits_for;
      if (eval.failed_groups.empty()) blocked.status_description = kAwaitsJobs;
      note_classes(blocked);
      eval.blocked_eval = blocked.id;
      out_.follow_ups.push_back(std::move(blocked));
      end_complete();
    }
  }

  void end_complete() {
    out_.eval.status = model::EvalStatus::complete;
    out_.eval.status_description.clear();
  }

  void note_classes(model::Evaluation& blocked) {
    blocked.class_eligibility.clear();
    blocked.escaped_computed_class = false;
    for (const auto& [name, metrics] : out_.eval.failed_groups) {
      const auto index = static_cast<std::size_t>(job_->group(name) - job_->groups.data());
      selector_->report_classes(index, blocked.class_eligibility);
      if (selector_->escapes(index)) blocked.escaped_computed_class = true;
    }
  }

  Origin origin() const {
    return {eval_, job_.get(), fleet_.view().index(), now_,
            out_.follow_ups.empty() ? EvalId{} : out_.follow_ups.back().id};
  }

  const Fleet& fleet_;
  const model::Evaluation& eval_;
  Rng& rng_;
  WallTime now_;
  const Options& options_;
  model::JobPtr job_;
  std::vector<model::AllocPtr> allocs_;
  std::optional<Deploying> deploying_;
  std::optional<Selector> selector_;
  std::map<Index, std::unique_ptr<Selector>> older_;       // of older versions
  std::map<std::size_t, model::AllocMetric> passed_over_;  // by group
  AllocId last_placed_;
  Decision out_;
};

}  // namespace

Options options_of(const model::SchedulerConfig& config) {
  return {.algorithm = config.algorithm == "spread" ? Algorithm::spread : Algorithm::binpack,
          .preemption = config.preemption,
          .memory_max = config.memory_oversubscription};
}

Decision schedule(const model::Evaluation& eval, const Fleet& fleet, Rng& rng, WallTime now,
                  const Options& options) {
  return Pass(eval, fleet, rng, now, options).run();
}

Decision schedule(const model::Evaluation& eval, const model::StateView& view, Rng& rng, WallTime now,
                  const Options& options) {
  return schedule(eval, Fleet(view), rng, now, options);
}

std::uint32_t max_attempts(const model::Evaluation& eval) {
  return eval.type == "batch" || eval.type == "sysbatch" ? kBatchAttempts : kServiceAttempts;
}

std::vector<model::Evaluation> give_up(const model::Evaluation& eval, Index snapshot, Rng& rng,
                                       WallTime now) {
  auto failed = eval;
  failed.status = model::EvalStatus::failed;
  failed.status_description = "maximum attempts reached (" + std::to_string(max_attempts(eval)) + ")";
  failed.snapshot_index = snapshot;
  failed.modify_time = now;
  auto blocked = out_of_attempts_eval({eval, nullptr, snapshot, now, {}}, rng);
  failed.blocked_eval = blocked.id;
  return {std::move(failed), std::move(blocked)};
}

}  // namespace core::sched
