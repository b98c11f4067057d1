// SPDX-License-Identifier: MPL-2.0
#include "core/client/task_runner.h"

#include <utility>

#include "core/base/assert.h"
#include "core/client/task_events.h"

namespace core::client {
namespace {

struct Move {
  Phase from, to;
};
constexpr Move kMoves[] = {
    {Phase::pending, Phase::starting},  // AllocRunner starts it
    {Phase::pending, Phase::dead},      // stopped or failed before it ran
    {Phase::pending, Phase::backoff},   // its allocation could not be prepared, and tries again
    {Phase::starting, Phase::pending},  // announced, then withdrawn
    {Phase::starting, Phase::running},
    {Phase::starting, Phase::backoff},  // could not be started, the policy allows another try
    {Phase::starting, Phase::dead},
    {Phase::attaching, Phase::running},
    {Phase::attaching, Phase::pending},  // never ran, or lost: start it again
    {Phase::attaching, Phase::backoff},  // ended while no agent was running
    {Phase::attaching, Phase::dead},
    {Phase::running, Phase::leaving},
    {Phase::running, Phase::killing},
    {Phase::running, Phase::backoff},
    {Phase::running, Phase::dead},
    {Phase::leaving, Phase::killing},
    {Phase::leaving, Phase::dead},
    {Phase::leaving, Phase::pending},
    {Phase::leaving, Phase::backoff},  // ended as a failure, and the policy delays the restart
    {Phase::killing, Phase::dead},
    {Phase::killing, Phase::pending},  // killed in order to be started again
    {Phase::killing, Phase::backoff},
    {Phase::backoff, Phase::pending},
    {Phase::backoff, Phase::dead},
    {Phase::dead, Phase::pending},  // the whole allocation begins again
};

constexpr bool allowed(Phase from, Phase to) {
  for (const auto& move : kMoves)
    if (move.from == from && move.to == to) return true;
  return false;
}

// What a record's phase means to an agent that has just started: whatever had a process, or was about
// to have one, must be looked for.
Phase restored_phase(Phase recorded) {
  switch (recorded) {
    case Phase::pending:
    case Phase::backoff:
      return Phase::pending;
    case Phase::dead:
      return Phase::dead;
    case Phase::starting:
    case Phase::attaching:
    case Phase::running:
    case Phase::leaving:
    case Phase::killing:
      return Phase::attaching;
  }
  UNREACHABLE();
}

}  // namespace

TaskRunner::TaskRunner(TaskId id, Spec spec, Rng rng, Now now)
    : id_(std::move(id)), spec_(std::move(spec)), rng_(rng), tracker_(spec_.restart) {
  tell(events::received(now.wall));
}

TaskRunner::TaskRunner(TaskId id, Spec spec, Rng rng, TaskRecord record, Now now)
    : id_(std::move(id)),
      spec_(std::move(spec)),
      rng_(rng),
      tracker_(spec_.restart, record.attempts, record.window_start),
      phase_(restored_phase(record.phase)),
      run_(record.run),
      handle_(std::move(record.handle)),
      state_(std::move(record.state)),
      intent_(phase_ == Phase::attaching ? std::move(record.intent) : TaskIntent{}),
      // A clock that was set back must not make the delay longer.
      delay_until_(std::min(record.delay_until, now.wall + spec_.shutdown_delay)),
      signaled_(record.phase == Phase::killing),
      needs_contact_(record.needs_contact),
      changed_(false) {}

void TaskRunner::move_to(Phase next) {
  ASSERT(allowed(phase_, next));
  phase_ = next;
  if (!has_process()) state_.conditions.clear();
  deadline_.reset();
  changed_ = true;
}

void TaskRunner::tell(model::TaskEvent event) {
  events::append(state_, std::move(event));
  changed_ = true;
}

bool TaskRunner::has_process() const {
  return phase_ == Phase::running || phase_ == Phase::leaving || phase_ == Phase::killing;
}

bool TaskRunner::take_changed() { return std::exchange(changed_, false); }

TaskRecord TaskRunner::record() const {
  return {.phase = phase_ == Phase::attaching && signaled_ ? Phase::killing : phase_,
          .run = run_,
          .handle = handle_,
          .state = state_,
          .attempts = tracker_.attempts(),
          .window_start = tracker_.window_start(),
          .intent = intent_,
          .delay_until = delay_until_,
          .needs_contact = needs_contact_};
}

void TaskRunner::set_spec(Spec spec) {
  tracker_.set_rules(spec.restart);
  spec_ = std::move(spec);
}

// ---- what the allocation's runner wants ----------------------------------------------------------

void TaskRunner::announce(Now now) {
  ASSERT(waiting());
  ASSERT(!intent_.stop);
  ++run_;
  if (run_ == 1) tell(events::setup("Building Task Directory", now.wall));
  intent_ = {};
  delay_until_ = {};
  needs_contact_ = false;
  move_to(Phase::starting);
  announced_ = true;
}

void TaskRunner::withdraw() {
  ASSERT(announced_);
  announced_ = false;
  move_to(Phase::pending);
}

void TaskRunner::start(const model::AllocPtr& alloc, Now now, std::vector<Action>& then) {
  if (!announced_) announce(now);
  announced_ = false;
  signaled_ = false;
  then.push_back(StartTask{id_, run_, alloc});
}

void TaskRunner::attach(const model::AllocPtr& alloc, std::vector<Action>& then) const {
  ASSERT(phase_ == Phase::attaching);
  then.push_back(AttachTask{id_, run_, handle_, alloc});
}

void TaskRunner::stop(Now now, std::vector<Action>& then, std::optional<model::TaskEvent> why) {
  if (intent_.stop || dead()) return;
  intent_.stop = changed_ = true;
  intent_.restart = false;
  if (why) intent_.fails = events::fails_task(*why);
  if (why) tell(std::move(*why));
  switch (phase_) {
    case Phase::pending:
    case Phase::backoff:
      tell(events::killed(now.wall));
      die(intent_.fails, now);
      break;
    case Phase::running:
      begin_stop(now, then);
      break;
    case Phase::starting:  // the answer decides: on_started kills, on_start_failed is the end
      if (!announced_) then.push_back(GiveUpStart{id_, run_});
      break;
    case Phase::attaching:
    case Phase::leaving:  // already stopping; now they are not started again
    case Phase::killing:
      break;
    case Phase::dead:
      UNREACHABLE();
  }
}

void TaskRunner::restart(const std::string& reason, Now now, std::vector<Action>& then,
                         const model::Origin& by) {
  // A task that is being started may have read the old version of what has changed.
  if ((phase_ == Phase::starting || phase_ == Phase::attaching) && !intent_.restart) {
    intent_.restart_reason = reason;
    changed_ = true;
  }
  if (phase_ != Phase::running) return;
  intent_.restart = true;
  tell(events::restart_signaled(reason, now.wall, by));
  begin_stop(now, then);
}

void TaskRunner::begin_anew(const std::string& reason, Now now, std::vector<Action>& then,
                            const model::Origin& by) {
  if (!dead()) {
    intent_.anew = intent_.anew || phase_ == Phase::running;
    return restart(reason, now, then, by);
  }
  tell(events::restart_signaled(reason, now.wall, by));
  intent_ = {};
  move_to(Phase::pending);
  state_.state = model::TaskStatus::pending;
  state_.started_at = state_.finished_at = {};
}

void TaskRunner::on_unhealthy(const TaskUnhealthy& in, Now now, std::vector<Action>& then) {
  if (phase_ != Phase::running) return;
  if (in.for_good) return stop(now, then, events::given_up(in.reason, now.wall));
  intent_.unhealthy = true;
  tell(events::restart_signaled(in.reason, now.wall));
  begin_stop(now, then);
}

void TaskRunner::signal(const std::string& name, Now now, std::vector<Action>& then) {
  if (phase_ == Phase::attaching) {
    intent_.signals.push_back(name);
    changed_ = true;
  }
  if (!has_process()) return;
  tell(events::signaling(name, now.wall));
  then.push_back(SignalTask{id_, run_, name});
}

void TaskRunner::note(const std::string& text, Now now) { tell(events::setup(text, now.wall)); }

void TaskRunner::on_remark(const TaskRemark& in, Now now) {
  if (dead()) return;
  auto event = events::remark(in.type, in.text, now.wall);
  tell(in.cause ? events::caused(std::move(event), *in.cause) : std::move(event));
}

void TaskRunner::fail(model::TaskEvent why, Now now) {
  ASSERT(phase_ == Phase::pending);
  tell(std::move(why));
  die(true, now);
}

void TaskRunner::postpone(model::TaskEvent why, Duration delay, Now now) {
  ASSERT(phase_ == Phase::pending);
  ASSERT(delay > Duration::zero());
  tell(std::move(why));
  follow(Restart{delay, "The allocation is set up again"}, now);
}

void TaskRunner::begin_stop(Now now, std::vector<Action>& then) {
  const bool resumed = delay_until_.set();  // an earlier agent began the delay
  const auto left = resumed ? delay_until_ - now.wall : spec_.shutdown_delay;
  if (signaled_ || left <= Duration::zero()) return kill(now, then);
  if (!resumed) tell(events::waiting_for_shutdown_delay(spec_.shutdown_delay, now.wall));
  move_to(Phase::leaving);
  delay_until_ = now.wall + left;
  deadline_ = now.at + left;
}

void TaskRunner::kill(Now now, std::vector<Action>& then) {
  tell(events::killing(spec_.kill_timeout, now.wall));
  move_to(Phase::killing);
  signaled_ = true;
  then.push_back(KillTask{id_, run_, spec_.kill_signal, spec_.kill_timeout});
}

void TaskRunner::die(bool failed, Now now) {
  move_to(Phase::dead);
  handle_.text.clear();
  state_.state = model::TaskStatus::dead;
  state_.failed = failed;
  state_.finished_at = {now.wall};
}

// ---- what the driver says ------------------------------------------------------------------------

void TaskRunner::set_running(json::Raw handle, Now now) {
  handle_ = std::move(handle);
  move_to(Phase::running);
  if (state_.state != model::TaskStatus::running) state_.started_at = {now.wall};
  state_.state = model::TaskStatus::running;
}

void TaskRunner::on_started(const TaskStarted& in, Now now, std::vector<Action>& then) {
  if (in.run != run_ || phase_ != Phase::starting) return;
  set_running(in.handle, now);
  tell(events::started(now.wall));
  go_on(now, then);
}

void TaskRunner::on_start_failed(const TaskStartFailed& in, Now now) {
  if (in.run != run_ || phase_ != Phase::starting) return;
  if (in.event)
    tell(*in.event);
  else
    tell(in.invalid ? events::invalid(in.error.detail, now.wall)
                    : events::driver_failed(in.error.detail, now.wall));
  ended(now, tracker_.on_start_failed(in.recoverable && !in.invalid, now, rng_));
}

void TaskRunner::on_attached(const TaskAttached& in, Now now, std::vector<Action>& then) {
  if (in.run != run_ || phase_ != Phase::attaching) return;
  const bool was_told = state_.state == model::TaskStatus::running;
  set_running(in.handle, now);
  if (!was_told) tell(events::started(now.wall));
  go_on(now, then);
}

// Carries out what was requested before the task ran, or of an earlier agent.
void TaskRunner::go_on(Now now, std::vector<Action>& then) {
  const auto reason = std::exchange(intent_.restart_reason, {});
  for (const auto& name : std::exchange(intent_.signals, {})) signal(name, now, then);
  if (intent_.stop || intent_.restart || intent_.unhealthy)
    begin_stop(now, then);
  else if (!reason.empty())
    restart(reason, now, then);
}

void TaskRunner::on_never_started(const TaskNeverStarted& in, Now now) {
  if (in.run != run_ || phase_ != Phase::attaching) return;
  handle_.text.clear();
  if (intent_.stop) {
    tell(events::killed(now.wall));
    return die(intent_.fails, now);
  }
  intent_ = {};
  move_to(Phase::pending);
}

void TaskRunner::on_lost(const TaskLost& in, Now now) {
  if (in.run != run_ || phase_ != Phase::attaching) return;
  handle_.text.clear();
  if (intent_.stop) {
    tell(events::killed(now.wall));
    return die(intent_.fails, now);
  }
  if (spec_.restart.at_most_once) {
    tell(events::remark("Failed Restoring Task", "Task was lost while the agent did not run", now.wall));
    return follow(tracker_.on_interrupted(true, rng_), now);
  }
  // The node may have been away for so long that the servers run this on another node by now.
  tell(events::not_restored(now.wall));
  state_.state = model::TaskStatus::pending;
  needs_contact_ = true;
  intent_ = {};
  move_to(Phase::pending);
}

void TaskRunner::on_exited(const TaskExited& in, Now now) {
  if (in.run != run_ || !(has_process() || phase_ == Phase::attaching)) return;
  handle_.text.clear();
  if (in.passed_on) tell(*in.passed_on);
  tell(events::terminated(in.result, now.wall));
  // As for a lost task: after a reboot the servers may run this on another node.
  if (in.result.interrupted) needs_contact_ = true;
  if ((intent_.restart || !intent_.restart_reason.empty()) && !intent_.stop) {
    intent_.restart = false;
    if (std::exchange(intent_.anew, false)) state_.started_at = {};
    return ended(now, Restart{Duration::zero(), "", model::EventCause::request});
  }
  if (intent_.unhealthy && !intent_.stop)
    return ended(now, tracker_.on_exit({.exit_code = 1, .error = {}}, now, rng_));
  if (in.result.interrupted && !signaled_)
    return ended(now, tracker_.on_interrupted(phase_ == Phase::attaching, rng_));
  ended(now, tracker_.on_exit(in.result, now, rng_));
}

// A task that finished by itself before it got a signal is complete, not killed.
void TaskRunner::ended(Now now, Verdict verdict) {
  if (intent_.stop && (signaled_ || !std::holds_alternative<Finished>(verdict))) {
    tell(events::killed(now.wall));
    return die(intent_.fails, now);
  }
  follow(verdict, now);
}

void TaskRunner::follow(const Verdict& verdict, Now now) {
  if (const auto* restart = std::get_if<Restart>(&verdict)) {
    tell(events::caused(events::restarting(restart->reason, restart->delay, now.wall), restart->cause));
    ++state_.restarts;
    state_.last_restart = {now.wall};
    state_.state = model::TaskStatus::pending;
    if (restart->delay <= Duration::zero() && phase_ != Phase::running && phase_ != Phase::starting)
      return move_to(Phase::pending);
    move_to(Phase::backoff);
    deadline_ = now.at + restart->delay;
    return;
  }
  const auto* given_up = std::get_if<GiveUp>(&verdict);
  if (given_up != nullptr) {
    const auto event = events::not_restarting(given_up->reason, now.wall);
    tell(given_up->cause ? events::caused(event, *given_up->cause) : event);
  }
  die(given_up != nullptr, now);
}

void TaskRunner::wake(Now now, std::vector<Action>& then) {
  if (!deadline_ || *deadline_ > now.at) return;
  if (phase_ == Phase::leaving) return kill(now, then);
  ASSERT(phase_ == Phase::backoff);
  move_to(Phase::pending);
}

}  // namespace core::client
