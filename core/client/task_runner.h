// SPDX-License-Identifier: MPL-2.0
// One task's life as a table of phases:
//
//   pending ─> starting ─> running ─> leaving ─> killing ─> dead
//                 ^  \        │ \________________/^  │
//                 │   \______ v                      │ restart asked
//                 └────────backoff <─────────────────┘
//   attaching: an earlier agent had started it; leads to running, or on as if it had just ended.
//
// AllocRunner decides when the task may start and when it must stop. This class carries that out, keeps the
// state that API clients read, and applies the restart policy.
#pragma once

#include <optional>
#include <vector>

#include "core/base/rng.h"
#include "core/client/io.h"
#include "core/client/restart.h"

namespace core::client {

class TaskRunner {
 public:
  struct Spec {  // what of the job matters here; a job update may change it
    RestartRules restart;
    std::string kill_signal;
    Duration kill_timeout{};
    Duration shutdown_delay{};  // between being asked to stop and the signal
  };

  TaskRunner(TaskId id, Spec spec, Rng rng, Now now);
  TaskRunner(TaskId id, Spec spec, Rng rng, TaskRecord record, Now now);

  // ---- what the allocation's runner wants
  // Marks the task as starting in its record, so that start() has nothing left to record and need not wait
  // for the disk. REQUIRES: waiting().
  void announce(Now now);
  // Takes announce() back: the task is not started after all. REQUIRES: announced().
  void withdraw();
  // REQUIRES: waiting() or announced(). `alloc` goes with the order to the driver.
  void start(const model::AllocPtr& alloc, Now now, std::vector<Action>& then);
  // Stop for good. May be called again at any time; `why` becomes an event once, before the stop.
  void stop(Now now, std::vector<Action>& then, std::optional<model::TaskEvent> why = {});
  // Stop a running task and start it again at once. One that is being started is restarted when it runs; in
  // other phases nothing happens.
  void restart(const std::string& reason, Now now, std::vector<Action>& then, const model::Origin& by = {});
  // As restart(), but a dead task starts again, too, and ever_started() is false until the next start.
  void begin_anew(const std::string& reason, Now now, std::vector<Action>& then,
                  const model::Origin& by = {});
  void signal(const std::string& name, Now now, std::vector<Action>& then);
  // Both add an event for users.
  void note(const std::string& text, Now now);
  void on_remark(const TaskRemark& in, Now now);
  // Conditions end with the process.
  void on_condition(const ConditionChanged& in) {
    if (has_process()) changed_ |= model::set_condition(state_.conditions, in.kind, in.condition);
  }
  // Sets a member of the state that is only reported.
  template <class T>
  void report(T model::TaskState::*member, const T& value) {
    changed_ |= std::exchange(state_.*member, value) != value;
  }
  // The task fails before it has run.
  void fail(model::TaskEvent why, Now now);
  // The allocation could not be prepared, and that is tried again after `delay`. REQUIRES: waiting().
  void postpone(model::TaskEvent why, Duration delay, Now now);
  void set_spec(Spec spec);

  // ---- what the driver says; answers to an earlier run are ignored
  void on_started(const TaskStarted& in, Now now, std::vector<Action>& then);
  void on_start_failed(const TaskStartFailed& in, Now now);
  void on_attached(const TaskAttached& in, Now now, std::vector<Action>& then);
  void on_never_started(const TaskNeverStarted& in, Now now);
  void on_lost(const TaskLost& in, Now now);
  void on_exited(const TaskExited& in, Now now);
  void on_unhealthy(const TaskUnhealthy& in, Now now, std::vector<Action>& then);

  // Carries out what is due: the end of a delay.
  void wake(Now now, std::vector<Action>& then);
  std::optional<Instant> next_deadline() const { return deadline_; }

  // REQUIRES: phase() == attaching.
  void attach(const model::AllocPtr& alloc, std::vector<Action>& then) const;

  // May start() be called? Either new, or its backoff is over.
  bool waiting() const { return phase_ == Phase::pending; }
  bool announced() const { return announced_; }
  // A task of an earlier agent that was not found again, or ended with its machine. It is not started before
  // the servers confirm the allocation.
  bool needs_contact() const { return needs_contact_; }
  bool dead() const { return phase_ == Phase::dead; }
  bool restarting() const { return intent_.restart; }  // its process is being stopped for that
  bool begins_anew() const { return intent_.restart && intent_.anew; }
  bool stopped() const { return intent_.stop; }  // stop() was called for this run
  bool has_process() const;
  bool ever_started() const { return state_.started_at.at.set(); }
  bool ever_begun() const { return run_ > 0; }  // or about to be
  Phase phase() const { return phase_; }
  const model::TaskState& state() const { return state_; }
  const json::Raw& handle() const { return handle_; }
  const TaskId& id() const { return id_; }

  // True once after anything changed that a record or the servers should hold.
  bool take_changed();
  TaskRecord record() const;

 private:
  void move_to(Phase next);
  void tell(model::TaskEvent event);
  void set_running(json::Raw handle, Now now);
  void go_on(Now now, std::vector<Action>& then);
  void begin_stop(Now now, std::vector<Action>& then);
  void kill(Now now, std::vector<Action>& then);
  void die(bool failed, Now now);
  void follow(const Verdict& verdict, Now now);
  void ended(Now now, Verdict verdict);

  TaskId id_;
  Spec spec_;
  Rng rng_;
  RestartTracker tracker_;
  Phase phase_ = Phase::pending;
  std::uint64_t run_ = 0;
  json::Raw handle_;
  model::TaskState state_;
  std::optional<Instant> deadline_;  // of leaving or backoff
  bool announced_ = false;           // in phase starting, but StartTask is not ordered yet
  TaskIntent intent_;
  WallTime delay_until_;   // of this run's shutdown delay; unlike deadline_ it outlives the agent
  bool signaled_ = false;  // this run was told to end
  bool needs_contact_ = false;
  bool changed_ = true;
};

}  // namespace core::client
