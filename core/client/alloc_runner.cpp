// SPDX-License-Identifier: MPL-2.0
#include "core/client/alloc_runner.h"

#include <algorithm>
#include <utility>

#include "core/base/assert.h"
#include "core/base/containers/deadlines.h"
#include "core/client/task_events.h"
#include "core/client/task_life.h"
#include "core/model/job/depends_on.h"

namespace core::client {
namespace {

constexpr int kPrefetchTries = 3;
constexpr Duration kPrefetchRetry = 3s;
// After so many of those failures a new instance fails its deployment, so that its owner learns the cause.
constexpr unsigned kTriesUntilUnhealthy = 3;

bool ended_for_time(const model::TaskState& state) {
  return std::any_of(state.events.begin(), state.events.end(), events::is_ran_out);
}

}  // namespace

AllocRunner::AllocRunner(model::AllocPtr alloc, Options options, Rng rng, Now now)
    : alloc_(std::move(alloc)), options_(options) {
  health_.watch(*alloc_, now);
  limit_time(now);
  const auto* placed = group();
  if (placed == nullptr) {
    trouble_ = "missing task group '" + alloc_->task_group + "'";
    return;
  }
  for (const auto& task : placed->tasks)
    tasks_.emplace(task.name,
                   make_member(task, TaskRunner({alloc_->id, task.name}, spec_of(task), rng.fork(), now)));
}

AllocRunner::AllocRunner(RestoredAlloc restored, Options options, Rng rng, Now now)
    : AllocRunner(std::move(restored.alloc), options, rng.fork(), now) {
  const auto* placed = group();
  if (placed == nullptr) return;
  for (const auto& task : placed->tasks) {
    const auto record = restored.tasks.find(task.name);
    if (record == restored.tasks.end()) continue;
    tasks_.insert_or_assign(task.name,
                            make_member(task, TaskRunner({alloc_->id, task.name}, spec_of(task), rng.fork(),
                                                         std::move(record->second), now)));
  }
  anew_ = any([](const Member& m) { return m.runner.begins_anew(); });
}

const model::TaskGroup* AllocRunner::group() const { return group_of(*alloc_); }

// max_run_duration counts from the placement, including waits and restarts.
void AllocRunner::limit_time(Now now) {
  const auto* placed = group();
  ends_at_.reset();
  if (placed != nullptr && placed->max_run_duration && alloc_->create_time.set())
    ends_at_ = now.at + (alloc_->create_time + *placed->max_run_duration - now.wall);
}

AllocRunner::Member AllocRunner::make_member(const model::Task& task, TaskRunner runner) const {
  return {std::move(runner), role_of(task), task.leader};
}

TaskRunner::Spec AllocRunner::spec_of(const model::Task& task) const {
  return {.restart = restart_rules(*alloc_->job, *group(), task),
          .kill_signal = task.kill_signal.empty() ? "SIGINT" : task.kill_signal,
          .kill_timeout = options_.kill_timeout(*alloc_->job, task),
          .shutdown_delay = in_a_hurry() ? Duration::zero() : task.shutdown_delay};
}

const TaskRunner* AllocRunner::task(const std::string& name) const {
  const auto it = tasks_.find(name);
  return it == tasks_.end() ? nullptr : &it->second.runner;
}

bool AllocRunner::done() const {
  return !any([](const Member& m) { return !m.runner.dead(); });
}

// ---- what the servers and users want -------------------------------------------------------------

bool AllocRunner::begun() const {
  return any([](const Member& m) { return m.runner.ever_begun(); });
}

bool AllocRunner::fresh() const {
  return !done() && !any([](const Member& m) { return !m.runner.waiting() || m.runner.ever_started(); });
}

void AllocRunner::update(model::AllocPtr alloc, Now now, std::vector<Action>& then) {
  dismissed_ |= alloc_->server_terminal();
  wanted_again_ = dismissed_ && !alloc->server_terminal();
  alloc_ = std::move(alloc);
  health_.watch(*alloc_, now);
  limit_time(now);
  if (alloc_->desired_transition.prefetch.value_or(false)) prefetch_at_ = now.at;
  if (alloc_->client_status == model::ClientStatus::unknown)
    for (auto& [name, member] : tasks_) member.runner.on_remark({{alloc_->id, name}, "Reconnected", ""}, now);
  if (const auto* placed = group(); placed != nullptr) {
    for (const auto& task : placed->tasks) {
      const auto it = tasks_.find(task.name);
      if (it == tasks_.end()) continue;
      it->second.runner.set_spec(spec_of(task));
      it->second.role = role_of(task);
      it->second.leader = task.leader;
    }
  }
  if (alloc_->server_terminal()) return stop(now, then);
  settle(now, then);
}

bool AllocRunner::confirm(Now now, std::vector<Action>& then) {
  if (std::exchange(confirmed_, true)) return false;
  settle(now, then);
  return true;
}

// The run numbers continue, so that files which an old run left in the control directory are not taken for
// those of a new one.
RestoredAlloc AllocRunner::next_life(Now now) const {
  RestoredAlloc next{.alloc = alloc_, .tasks = {}};
  for (const auto& [name, member] : tasks_) {
    auto& record = next.tasks[name];
    const auto& before = member.runner.record();
    record.run = before.run;
    if (before.state.started_at.at.set() || before.state.last_restart.at.set())
      record.state.last_restart = {now.wall};
    events::append(record.state, events::received(now.wall));
  }
  return next;
}

void AllocRunner::stop(Now now, std::vector<Action>& then) {
  if (!stop_wanted_) {
    stop_wanted_ = true;
    const auto* placed = group();
    const bool running = any([](const Member& m) { return m.runner.has_process(); });
    if (placed != nullptr && running) stop_from_ = now.at + (in_a_hurry() ? 0s : stop_delay());
  }
  settle(now, then);
}

void AllocRunner::remove(Now now, std::vector<Action>& then) {
  remove_wanted_ = true;
  stop(now, then);
}

void AllocRunner::on_removed(const AllocRemoved&) {
  if (stage_ == Stage::removing) stage_ = Stage::gone;
}

void AllocRunner::restart(const std::string& task, const std::string& reason, Now now,
                          std::vector<Action>& then, const model::Origin& by) {
  for (auto& [name, member] : tasks_)
    if (task.empty() || task == name) member.runner.restart(reason, now, then, by);
  settle(now, then);
}

void AllocRunner::begin_anew(const std::string& reason, Now now, std::vector<Action>& then,
                             const model::Origin& by) {
  if (ending() || done()) return;
  anew_ = true;
  for (auto& [name, member] : tasks_)
    if (member.role != Role::poststop) member.runner.begin_anew(reason, now, then, by);
  settle(now, then);
}

void AllocRunner::signal(const std::string& task, const std::string& signal, Now now,
                         std::vector<Action>& then) {
  for (auto& [name, member] : tasks_)
    if (task.empty() || task == name) member.runner.signal(signal, now, then);
}

void AllocRunner::on_task(const TaskRemark& in, Now now, std::vector<Action>&) {
  const auto* placed = group();
  if (placed == nullptr || placed->tasks.empty()) return;
  const auto it = tasks_.find(in.task.task.empty() ? placed->tasks.front().name : in.task.task);
  if (it != tasks_.end()) it->second.runner.on_remark(in, now);
}

void AllocRunner::on_task(const TemplateChanged& in, Now now, std::vector<Action>&) {
  if (const auto it = tasks_.find(in.task.task); it != tasks_.end() && !ending())
    it->second.runner.report(&model::TaskState::template_change,
                             std::optional(model::TemplateChange{now.wall, in.sources}));
}

TaskRunner* AllocRunner::first_task() {
  const auto* placed = group();
  const auto it =
      placed == nullptr || placed->tasks.empty() ? tasks_.end() : tasks_.find(placed->tasks.front().name);
  return it == tasks_.end() ? nullptr : &it->second.runner;
}

// The checks of an allocation that ends stay as they last were: they may say why it does.
void AllocRunner::on_checks(const ChecksReported& in) {
  if (ending() || done()) return;
  report_services(in.services);
  for (auto& [name, member] : tasks_) {
    std::vector<model::UnpassedCheck> checks;
    for (const auto& [owner, some] : in.checks)
      if (owner == name || (owner.empty() && &member.runner == first_task()))
        checks.insert(checks.end(), some.begin(), some.end());
    member.runner.report(&model::TaskState::checks, checks);
  }
}

void AllocRunner::on_prefetched(const PrefetchEnded& in, Now now) {
  auto* first = first_task();
  if (first == nullptr || ending()) return;
  const bool failed = !in.outcome.error.empty();
  if (in.outcome.job_modify_index == 0 ||
      (failed && in.recoverable && ++prefetch_failures_ < kPrefetchTries)) {
    prefetch_at_ = now.at + kPrefetchRetry;
    return;
  }
  prefetch_failures_ = 0;
  first->report(&model::TaskState::prefetched, std::optional(in.outcome));
  if (failed)
    first->on_remark(
        {first->id(), "Prefetch", "The job's next version cannot be fetched: " + in.outcome.error}, now);
}

void AllocRunner::on_task(const TaskUnhealthy& in, Now now, std::vector<Action>& then) {
  for (auto& [name, member] : tasks_)
    if (in.task.task.empty() || in.task.task == name) member.runner.on_unhealthy(in, now, then);
  settle(now, then);
}

// ---- what follows from the tasks' states ---------------------------------------------------------

void AllocRunner::settle(Now now, std::vector<Action>& then) {
  if (stage_ != Stage::working) return;
  if (is_overdue(now) && !stop_wanted_ && !done() && !std::exchange(ran_out_, true))
    stop_why_ = events::ran_out(now.wall);
  if (!stop_wanted_ && !stop_why_) stop_why_ = reason_to_stop(now);
  if (stop_wanted_ || stop_why_) stop_members(now, then);
  anew_ = anew_ && any([](const Member& m) { return m.runner.restarting(); });
  if (any([](const Member& m) { return m.runner.has_process(); })) failed_tries_ = 0;
  if (setup_error_ && any([this](const Member& m) { return is_due(m); })) {
    if (may_prepare_again()) {
      stage_ = Stage::preparing;
      return then.push_back(PrepareAlloc{alloc_, false, {}});
    }
    fail_waiting(now);
    return settle(now, then);
  }
  start_members(now, then);
  if (!stop_wanted_) health_.look(tasks_for_health(), now);
  if (ending() || done()) prefetch_at_.reset();
  if (prefetch_at_ && *prefetch_at_ <= now.at) {
    prefetch_at_.reset();
    then.push_back(
        Prefetch{alloc_, first_task()->state().prefetched.value_or(model::Prefetched{}).job_modify_index});
  }
  if (done() && !std::exchange(released_, true)) then.push_back(ReleaseAlloc{alloc_->id});
  if (remove_wanted_ && done()) {
    stage_ = Stage::removing;
    then.push_back(RemoveAlloc{alloc_->id});
  }
}

void AllocRunner::on_checks(bool good, Now now, bool failed_start) {
  health_.on_checks(good, failed_start);
  if (!stop_wanted_ && stage_ != Stage::preparing) health_.look(tasks_for_health(), now);
}

// Prestart and poststart tasks may have ended successfully; poststop tasks do not count.
Health::Tasks AllocRunner::tasks_for_health() const {
  Health::Tasks out{
      .failed = status() == model::ClientStatus::failed, .running = !tasks_.empty(), .since = {}};
  for (const auto& [name, member] : tasks_) {
    const auto& state = member.runner.state();
    if (member.role == Role::poststop) continue;
    if ((member.role == Role::prestart || member.role == Role::poststart) && state.successful()) continue;
    const auto* task = task_of(*alloc_, name);
    out.crashing = out.crashing || (task != nullptr && keeps_crashing(*task, state)) ||
                   (failed_tries_ >= kTriesUntilUnhealthy && member.runner.phase() == Phase::backoff);
    if (task != nullptr && has_done_its_work(*task, state)) {
      out.complete = done();
      continue;
    }
    if (is_sidecar(member.role) && only_sidecars_left() && model::may_complete(*group())) continue;
    if (member.runner.dead()) out.failed = true;
    if (member.role == Role::poststart && state.state == model::TaskStatus::running) continue;
    out.running =
        out.running && state.state == model::TaskStatus::running && member.runner.phase() == Phase::running;
    out.since = std::max(out.since, state.started_at.at);
  }
  return out;
}

// True when all tasks except sidecars and poststop tasks are dead. The sidecars would run for ever.
bool AllocRunner::only_sidecars_left() const {
  return any([](const Member& m) { return m.role == Role::main; }) && !any([](const Member& m) {
           return !m.runner.dead() && !is_sidecar(m.role) && m.role != Role::poststop;
         });
}

std::optional<model::TaskEvent> AllocRunner::reason_to_stop(Now now) const {
  for (const auto& [name, member] : tasks_) {
    if (!member.runner.dead() || member.role == Role::poststop) continue;
    if (member.runner.state().failed) return events::sibling_failed(name, now.wall);
    if (member.leader) return events::leader_dead(now.wall);
  }
  if (only_sidecars_left()) return events::main_tasks_dead(now.wall);
  return std::nullopt;
}

// Stops the leader, then the other tasks, then the sidecars, each when those before have ended. Poststop
// tasks are left to run.
void AllocRunner::stop_members(Now now, std::vector<Action>& then) {
  const auto may_run = [](const Member& m) {
    return m.runner.has_process() || m.runner.phase() == Phase::attaching;
  };
  if (stop_from_ && now.at < *stop_from_ && any(may_run)) return;
  stop_from_.reset();
  if (stop_deferred() && any(may_run)) return;
  for (auto& [name, member] : tasks_) {
    if (!member.leader) continue;
    member.runner.stop(now, then, stop_why_);
    if (!member.runner.dead()) return;
  }
  // If no task ever started, there is nothing for poststop tasks to clean up.
  const bool clean_up =
      !remove_wanted_ && !ran_out_ && any([](const Member& m) { return m.runner.ever_started(); });
  for (auto& [name, member] : tasks_)
    if (!is_sidecar(member.role) && (member.role != Role::poststop || !clean_up))
      member.runner.stop(now, then, stop_why_);
  if (any([](const Member& m) {
        return !m.runner.dead() && !is_sidecar(m.role) && m.role != Role::poststop;
      }))
    return;
  for (auto& [name, member] : tasks_)
    if (is_sidecar(member.role)) member.runner.stop(now, then, stop_why_);
}

bool AllocRunner::may_start(Role role) const {
  const auto all = [&](auto&& wanted) { return !any([&](const Member& m) { return !wanted(m); }); };
  switch (role) {
    case Role::prestart:
    case Role::prestart_sidecar:
      return true;
    case Role::main:
      return all([](const Member& m) {
        if (m.role == Role::prestart) return m.runner.state().successful();
        return m.role != Role::prestart_sidecar || m.runner.ever_started();
      });
    case Role::poststart:
    case Role::poststart_sidecar:
      return all([](const Member& m) { return m.role != Role::main || m.runner.ever_started(); });
    case Role::poststop:
      return all([](const Member& m) { return m.role == Role::poststop || m.runner.dead(); });
  }
  UNREACHABLE();
}

bool AllocRunner::may_begin(const Member& member) const {
  return !anew_ && member.runner.waiting() && (confirmed_ || !member.runner.needs_contact()) &&
         may_start(member.role);
}

bool AllocRunner::is_due(const Member& member) const {
  return (!ending() || member.role == Role::poststop) && may_begin(member);
}

void AllocRunner::start_members(Now now, std::vector<Action>& then) {
  for (auto& [name, member] : tasks_)
    if (is_due(member)) member.runner.start(alloc_, now, then);
}

void AllocRunner::wake(Now now, std::vector<Action>& then) {
  for (auto& [name, member] : tasks_) member.runner.wake(now, then);
  settle(now, then);
}

std::optional<Instant> AllocRunner::next_deadline() const {
  std::optional<Instant> next;
  for (const auto& [name, member] : tasks_) next = earlier(next, member.runner.next_deadline());
  if (stage_ != Stage::working) return next;
  next = earlier(next, prefetch_at_);
  if (!ran_out_ && !stop_wanted_ && !done()) next = earlier(next, ends_at_);
  return earlier(earlier(next, stop_from_), stop_wanted_ ? std::nullopt : health_.next_deadline());
}

// ---- reports -------------------------------------------------------------------------------------

std::vector<TaskSaved> AllocRunner::take_changed() {
  std::vector<TaskSaved> changed;
  for (auto& [name, member] : tasks_)
    if (member.runner.take_changed()) changed.push_back({{alloc_->id, name}, member.runner.record()});
  return changed;
}

void AllocRunner::take_transitions(std::vector<TaskTransition>& out) {
  using Kind = TaskTransition::Kind;
  for (auto& [name, member] : tasks_) {
    const auto& task = member.runner;
    const auto now = task.dead() ? Kind::stopped : task.has_process() ? Kind::started : Kind::exited;
    const auto before = std::exchange(member.told, now);
    if (before == now || (before == Kind::stopped && now == Kind::exited)) continue;
    if (before == Kind::started && now == Kind::stopped) out.push_back({Kind::exited, task.id(), alloc_});
    out.push_back({now, task.id(), alloc_, task.state().started_at.at, task.state().conditions});
  }
}

model::ClientStatus AllocRunner::status() const {
  const auto any_task = [&](auto wanted) {
    return any([&](const Member& member) { return wanted(member.runner.state()); });
  };
  if (!trouble_.empty() ||
      any_task([](const auto& s) { return s.state == model::TaskStatus::dead && s.failed; }))
    return model::ClientStatus::failed;
  if (any_task([](const auto& s) { return s.state == model::TaskStatus::running; }))
    return model::ClientStatus::running;
  if (any_task([](const auto& s) { return s.state == model::TaskStatus::pending; }))
    return model::ClientStatus::pending;
  return model::ClientStatus::complete;
}

model::AllocClientUpdate AllocRunner::report() const {
  model::AllocClientUpdate update;
  update.id = alloc_->id;
  for (const auto& [name, member] : tasks_) update.task_states.emplace(name, member.runner.state());
  update.client_status = status();
  // The servers take "failed" for the end: they free its resources and let its replacement start.
  if (update.client_status == model::ClientStatus::failed && !done())
    update.client_status = model::ClientStatus::running;
  update.health = health_.verdict();
  const auto words = [&]() -> std::string_view {
    switch (update.client_status) {
      case model::ClientStatus::failed:
        if (!trouble_.empty()) return trouble_;
        return any([](const Member& m) { return ended_for_time(m.runner.state()); }) ? events::kRanOut
                                                                                     : "Failed tasks";
      case model::ClientStatus::running:
        return status() == model::ClientStatus::failed ? "A task has failed; the others are stopping"
                                                       : "Tasks are running";
      case model::ClientStatus::pending:
        if (!waits_.empty()) return waits_;
        return "No tasks have started";
      default:
        return "All tasks have completed";
    }
  };
  update.client_description = words();
  return update;
}

}  // namespace core::client
