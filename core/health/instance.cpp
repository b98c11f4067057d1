// SPDX-License-Identifier: MPL-2.0
#include "core/health/instance.h"

#include <algorithm>
#include <format>

#include "core/health/crashes.h"
#include "core/model/alloc/migration.h"
#include "core/model/alloc/task_clock.h"
#include "core/model/alloc/task_end.h"
#include "core/model/job/service.h"
#include "core/model/network/routed_ports.h"

namespace core::health {
namespace {

using model::ClientStatus;
using model::ConditionKind;
using model::EventCause;
using model::TaskEvent;
using model::TaskState;
using model::TaskStatus;

// Checks may fail for this long after any start. The job's healthy_deadline and grace may allow more.
constexpr Duration kWarmUp = 5s;
// A routed port may be closed for this long after a start although the group's own checks pass.
constexpr Duration kPortAfterChecks = 45s;
// A start that gives no reason may make no progress for this long, unless its healthy_deadline is longer.
constexpr Duration kStartTimeout = 5min;
// Batch jobs have no deadline for their start, and their prestart tasks may fetch much data.
constexpr Duration kBatchPrestartTimeout = 1h;
// Crashes this close together are a loop. It is over when the task has run twice as long as it did before
// its last crash, within these bounds.
constexpr Duration kLoopWindow = 15min, kProofMin = 30s, kProofMax = 10min;
// Crashes recur if there are two within the first time, or three with the last two within the second.
constexpr Duration kTwoCrashesWithin = 1h, kThreeCrashesWithin = 25h;

struct Crashes {
  std::int64_t count = 0;   // within kLoopWindow of the last
  std::int64_t lately = 0;  // within three times `last_run` of it
  WallTime last;
  Duration last_run{};
  bool still_down = false;  // it has not been started since
};

Crashes crashes_of(const TaskState& task, const model::Allocation& alloc) {
  Crashes out;
  const auto crashes = crashes_in(task, alloc);
  if (crashes.empty()) return out;
  const auto last = crashes.front();
  const auto is_start = [](const TaskEvent& event) { return event.type == "Started"; };
  const auto count_within = [&](Duration window) {
    const auto recent = [&](const auto& event) { return last->time - event.time <= window; };
    return std::ranges::count_if(crashes, [&](const EventCursor& one) { return recent(*one); }) +
           (alloc.reschedule_tracker ? std::ranges::count_if(alloc.reschedule_tracker->events, recent) : 0);
  };
  out.last = last->time;
  if (const auto start = std::find_if(last, task.events.rend(), is_start); start != task.events.rend())
    out.last_run = last->time - start->time;
  out.count = count_within(kLoopWindow);
  out.lately = count_within(3 * std::clamp(out.last_run, Duration::zero(), kThreeCrashesWithin));
  out.still_down = std::none_of(task.events.rbegin(), last, is_start);
  return out;
}

// How the task's last run ended, or `otherwise` if it ended by itself.
CauseKind kind_of_end(const TaskState& task, CauseKind otherwise) {
  for (auto event = task.events.rbegin(); event != task.events.rend(); ++event) {
    const auto has = [&](const char* key) { return event->details.contains(key); };
    if (has("oom_killed"))
      return event->details.at("oom_killed") == "true" ? CauseKind::out_of_memory : otherwise;
    if (has(model::kLoginRefusedDetail)) return CauseKind::login_refused;
    if (has("driver_error") || has("download_error") || has("setup_error") || has("validation_error"))
      return CauseKind::start_failed;
  }
  return otherwise;
}

CauseKind kind_of_condition(ConditionKind kind) {
  switch (kind) {
    case ConditionKind::oom_kills:
      return CauseKind::child_oom_killed;
    case ConditionKind::cpu_throttled:
      return CauseKind::throttled;
    case ConditionKind::process_stopped:
      return CauseKind::process_stopped;
    case ConditionKind::port_closed:
      return CauseKind::port_closed;
    case ConditionKind::template_missing:
    case ConditionKind::template_source:
    case ConditionKind::template_failed:
    case ConditionKind::vault_token:
      return CauseKind::template_stale;
    default:
      return CauseKind::none;  // of machines
  }
}

class Examination {
 public:
  Examination(const model::Allocation& alloc, WallTime now) : alloc_(alloc), now_(now) {}

  Instance run() && {
    if (alloc_.client_status == ClientStatus::lost || alloc_.client_status == ClientStatus::unknown) {
      out_.node_lost = true;
      find(Condition::failing, CauseKind::node_lost, "", "node " + alloc_.node_name + " sends no heartbeats");
    } else if (!alloc_.task_states.untroubled() &&
               !(alloc_.client_status == ClientStatus::complete && alloc_.task_states.succeeded())) {
      group_ = alloc_.job ? alloc_.job->group(alloc_.task_group) : nullptr;
      examine_tasks(model::by_leader_clock(alloc_.task_states));
    }
    out_.unproven = alloc_.reschedule_tracker && !alloc_.reschedule_tracker->events.empty() &&
                    !passed(alloc_.create_time, kProofMin);
    return std::move(out_);
  }

 private:
  // Returns whether this is now the finding that stands for the allocation.
  bool find(Condition condition, CauseKind cause, const std::string& task, std::string text) {
    if (condition < out_.condition || (condition == out_.condition && !out_.text.empty())) return false;
    out_.condition = condition;
    out_.cause = cause;
    out_.task = task;
    out_.text = std::move(text);
    out_.progress.clear();
    return true;
  }

  // Without TaskState::lag the node's clock may be off, but nothing has happened before the placement or
  // after the report.
  WallTime bounded(WallTime at) const {
    return std::max(alloc_.create_time, std::min(at, alloc_.modify_time));
  }
  bool passed(WallTime from, Duration time) {
    return reached(bounded(from) + std::min<Duration>(time, 24h * 366));
  }
  bool reached(WallTime until) {
    if (now_ < until) out_.changes_at = std::min(out_.changes_at.value_or(until), until);
    return now_ >= until;
  }

  void examine_tasks(const model::TaskStates& tasks) {
    WallTime started;
    bool any_runs = false, restarted = false;
    for (const auto& [name, task] : tasks) {
      started = std::max(started, task.started_at.at);
      any_runs = any_runs || task.state == TaskStatus::running;
      restarted = restarted || task.restarts > 0;
      for (const auto& check : task.checks) own_check_unpassed_ |= check.check != model::kListensCheck;
    }
    for (const auto& [name, task] : tasks) {
      if (examine_crashes(name, task) || alloc_.client_terminal()) continue;
      if (task.state == TaskStatus::running) examine_running(name, task);
    }
    if (alloc_.client_status == ClientStatus::failed)
      find(Condition::failing, CauseKind::task_failed, "", "failed: " + alloc_.client_description);
    if (alloc_.client_terminal()) return;
    for (const auto& [name, task] : tasks)
      if (task.state == TaskStatus::pending && !has_hook(name, model::LifecycleHook::poststop))
        examine_start(name, task, any_runs);
    if (tasks.empty() && passed(alloc_.create_time, std::min(kStartTimeout, healthy_deadline())))
      find(Condition::waiting, CauseKind::start_stuck, "",
           "node " + alloc_.node_name + " has not begun the allocation");
    if (tasks.empty()) find(Condition::starting, CauseKind::none, "", "");
    for (const auto& [name, task] : tasks)
      for (const auto& check : task.checks) examine_check(name, check, started, restarted);
  }

  // Returns whether the task is down or in a loop.
  bool examine_crashes(const std::string& name, const TaskState& task) {
    if (task.successful()) return false;
    const auto crashes = crashes_of(task, alloc_);
    const bool down = task.failed || crashes.still_down;
    const auto proof = 2 * std::clamp(crashes.last_run, kProofMin / 2, kProofMax / 2);
    const bool loops = crashes.count > 1 && (down || !passed(task.started_at.at, proof));
    if (down || loops) {
      find(loops ? Condition::crash_loop : Condition::failing,
           kind_of_end(task, loops ? CauseKind::crash_loop : CauseKind::task_failed), name,
           std::format("task {} {}: {}", name, loops && !task.failed ? "keeps failing" : "failed",
                       model::end_of(task)));
      return true;
    }
    const auto until = recurring_until(crashes.lately, crashes.last_run, bounded(crashes.last));
    if (until && !reached(*until))
      find(Condition::ready, kind_of_end(task, CauseKind::recurring_crash), name,
           std::format("task {} runs, but crashes again and again: {}", name, model::end_of(task)));
    return false;
  }

  void examine_running(const std::string& name, const TaskState& task) {
    for (const auto& one : task.conditions) {
      const auto cause = kind_of_condition(one.kind);
      // A batch job is meant to use all the CPU that it gets.
      if (cause == CauseKind::none || (cause == CauseKind::throttled && is_batch())) continue;
      const bool fails = cause == CauseKind::process_stopped || cause == CauseKind::port_closed;
      find(fails ? Condition::failing : Condition::ready, cause, name,
           std::format("task {}: {}", name, one.detail));
    }
    if (const auto* failure = model::template_failure(task))
      find(Condition::ready, CauseKind::template_stale, name,
           std::format("task {}: {}", name, failure->display_message));
    if (!has_hook(name, model::LifecycleHook::prestart) || spec_of(name)->lifecycle->sidecar) return;
    const bool stuck = missed_deadline() ||
                       passed(task.started_at.at, is_batch() ? kBatchPrestartTimeout : healthy_deadline());
    find(stuck ? Condition::waiting : Condition::starting,
         stuck ? CauseKind::prestart_stuck : CauseKind::none, name,
         std::format("prestart task {} has not ended, and the other tasks wait for it", name));
  }

  void examine_start(const std::string& name, const TaskState& task, bool another_runs) {
    tasks_pending_ = true;
    if (task.events.empty()) return (void)find(Condition::starting, CauseKind::none, name, "");
    const auto& last = task.events.back();
    const auto cause = model::cause_of(last);
    const bool fetches = last.type == "Driver" || last.type == "Downloading Artifacts";
    const bool waits = last.type == "Waiting";
    out_.held = out_.held || waits;
    const bool stalled =
        (fetches || !another_runs) &&
        (missed_deadline() || passed(last.time, std::max(kStartTimeout, healthy_deadline())));
    const bool stuck = stalled || cause == EventCause::obstacle || cause == EventCause::template_failure;
    const auto text = fetches ? std::format("task {} has not started: it is being fetched or prepared", name)
                      : stuck || waits
                          ? std::format("task {} has not started: {}", name, last.display_message)
                          : "";
    if (find(stuck ? Condition::waiting : Condition::starting,
             stuck ? CauseKind::start_stuck : CauseKind::none, name, text) &&
        fetches)
      out_.progress = last.display_message;
  }

  void examine_check(const std::string& task, const model::UnpassedCheck& check, WallTime started,
                     bool restarted) {
    if (check.pending) return (void)find(Condition::starting, CauseKind::none, task, "");
    if (tasks_pending_ && !check.service.empty()) return;  // it cannot pass yet, and is not to blame
    ++out_.failing_checks;
    if (check.service.empty())
      return (void)find(Condition::failing, CauseKind::check_failing, task, check.output);
    const bool of_port = check.check == model::kListensCheck;
    const bool excused = out_.condition != Condition::ready ||
                         (warms_up(check, started, restarted) && !(of_port && claims_readiness(started)));
    find(excused ? Condition::starting : Condition::failing,
         excused   ? CauseKind::none
         : of_port ? CauseKind::port_closed
                   : CauseKind::check_failing,
         task,
         std::format("check {} of service {} fails{}{}", quoted(check.check), check.service,
                     check.output.empty() ? "" : ": ", check.output));
  }

  // Whether a routed service has checks of its own, and they have said for a while that its start is over.
  bool claims_readiness(WallTime started) {
    if (own_check_unpassed_ || group_ == nullptr) return false;
    std::optional<Duration> period;
    for (const auto* service : model::routed_services(*group_, alloc_.is_canary()))
      for (const auto& check : service->checks)
        if (check.name != model::kListensCheck)
          period = std::max(period.value_or(kPortAfterChecks), check.start_period);
    return period && passed(started, std::max(*period, check_grace(alloc_))) &&
           passed(alloc_.modify_time, kWarmUp);
  }

  bool warms_up(const model::UnpassedCheck& check, WallTime started, bool restarted) {
    if (!passed(started, kWarmUp)) return true;
    if (alloc_.is_unhealthy() || (check.has_passed && !restarted && !is_on_trial())) return false;
    const bool unjudged = !alloc_.health.healthy && !is_batch() && (!restarted || is_on_trial());
    const bool judged_by_checks =
        alloc_.is_healthy() && update().health_check != model::HealthSource::task_states;
    if (judged_by_checks && !restarted) return false;
    // Health that only looks at the tasks says nothing about a check that has never passed.
    const bool first = unjudged || (!restarted && !is_batch() && !check.has_passed);
    return !passed(started, std::max(check_grace(alloc_), first ? healthy_deadline() : Duration::zero()));
  }

  // Whether the allocation is a replacement or part of an update, and its node has yet to report its health.
  bool is_on_trial() const {
    if (alloc_.health.healthy || !alloc_.job || is_batch()) return false;
    return !alloc_.previous_allocation->empty() || (!alloc_.deployment_id->empty() && alloc_.job_version > 0);
  }

  bool is_batch() const { return alloc_.job && alloc_.job->ends(); }
  bool missed_deadline() const { return alloc_.is_unhealthy(); }
  model::UpdateStrategy update() const {
    return group_ == nullptr ? model::UpdateStrategy{} : group_->update.value_or(alloc_.job->update);
  }
  Duration healthy_deadline() const {
    const auto given = group_ != nullptr && alloc_.deployment_id->empty() && model::is_replacement(alloc_)
                           ? model::migrate_of(alloc_).healthy_deadline
                           : update().healthy_deadline;
    return given > Duration::zero() ? given : kStartTimeout;
  }

  const model::Task* spec_of(const std::string& name) const {
    if (group_ == nullptr) return nullptr;
    const auto found = std::ranges::find(group_->tasks, name, &model::Task::name);
    return found == group_->tasks.end() ? nullptr : &*found;
  }
  bool has_hook(const std::string& name, model::LifecycleHook hook) const {
    const auto* task = spec_of(name);
    return task != nullptr && task->lifecycle && task->lifecycle->hook == hook;
  }

  const model::Allocation& alloc_;
  const model::TaskGroup* group_ = nullptr;
  WallTime now_;
  bool tasks_pending_ = false, own_check_unpassed_ = false;
  Instance out_;
};

}  // namespace

Instance examine(const model::Allocation& alloc, WallTime now) { return Examination(alloc, now).run(); }

std::optional<WallTime> recurring_until(std::int64_t crashes, Duration last_run, WallTime last) {
  if (crashes < 2 || last_run < Duration::zero() ||
      last_run > (crashes == 2 ? kTwoCrashesWithin : kThreeCrashesWithin))
    return std::nullopt;
  return last + 2 * last_run;
}

Duration check_grace(const model::Allocation& alloc) {
  Duration longest{};
  const auto take = [&](const std::vector<model::Service>& services) {
    for (const auto& service : services)
      for (const auto& check : service.checks)
        if (const auto rules = model::check_restart(check); rules.ok() && *rules)
          longest = std::max(longest, (*rules)->grace);
  };
  if (const auto* group = alloc.job ? alloc.job->group(alloc.task_group) : nullptr) {
    take(group->services);
    for (const auto& task : group->tasks) take(task.services);
  }
  return std::min<Duration>(longest, 24h * 366);
}

}  // namespace core::health
