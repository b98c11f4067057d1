// SPDX-License-Identifier: MPL-2.0
// One allocation on its node: prepares its directories, starts the tasks in lifecycle order, stops the
// others when a task fails or the leader ends, stops the tasks in order, and removes the directories. The
// tasks are TaskRunners; after every input settle() decides from their states what to do next.
//
//   preparing ─> working ─> done ─> removing ─> gone
//       ^───────────┘ after a failed preparation, if keeps_trying()
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/client/health.h"
#include "core/client/io.h"
#include "core/client/lifecycle.h"
#include "core/client/task_runner.h"
#include "core/model/job/properties.h"

namespace core::client {

class AllocRunner {
 public:
  struct Options {
    Duration max_kill_timeout = 30s;
    Duration max_grace_period = model::kGracePeriodMax;  // see JobProperties

    Duration kill_timeout(const model::Job& job, const model::Task& task) const {
      return std::min(task.kill_timeout,
                      properties_of(job).has_long_grace_period ? max_grace_period : max_kill_timeout);
    }
  };

  // A new allocation, or one that was restored from the records of an earlier agent.
  AllocRunner(model::AllocPtr alloc, Options options, Rng rng, Now now);
  AllocRunner(RestoredAlloc restored, Options options, Rng rng, Now now);

  // Does it still have to take over the data of the previous allocation? True if its group keeps that data
  // and no task of this allocation has begun.
  bool inherits() const;
  bool begun() const;  // a task was started, maybe before this agent's
  bool fresh() const;  // no task has run or is being started in this life of the allocation
  // It is replaced before it has begun, but still takes over the data of the previous allocation: its own
  // replacement gets the data from it.
  bool hands_data_on() const;
  // It does not begin yet. `text` says why, in its status and as an event of its tasks.
  void wait(std::string text, Now now);
  // The first call but for wait(): has the directories prepared. Tasks of an earlier agent are looked for
  // after that. `survivors`: PrepareAlloc's.
  void begin(Now now, std::vector<Action>& then, const std::vector<AllocId>& survivors = {});
  // The allocation as the servers have it now.
  void update(model::AllocPtr alloc, Now now, std::vector<Action>& then);
  // The servers confirm the version of the allocation that is known here, so lost tasks may be started
  // again. False if it was confirmed before.
  bool confirm(Now now, std::vector<Action>& then);
  // The servers do not know it any more; remove() follows.
  void dismiss() { dismissed_ = true; }
  // The servers had ended the allocation and now want it to run, for example because an older snapshot was
  // restored. When all its tasks are dead, it starts again as next_life().
  bool wanted_again() const { return wanted_again_; }
  RestoredAlloc next_life(Now now) const;
  // Stop all tasks; the allocation stays until remove().
  void stop(Now now, std::vector<Action>& then);
  // From now on a stop leaves running tasks alone until release_stop().
  void defer_stop() { stop_deferred_ = true; }
  void release_stop(Now now, std::vector<Action>& then) {
    stop_deferred_ = false;
    settle(now, then);
  }
  bool stop_deferred() const { return stop_deferred_ && stop_wanted_ && !done(); }
  // Poststop tasks that have not started are given up. REQUIRES: stopping().
  void skip_poststop(Now now, std::vector<Action>& then) {
    ran_out_ = true;
    settle(now, then);
  }
  // Stop all tasks, then have the directories removed.
  void remove(Now now, std::vector<Action>& then);
  void restart(const std::string& task, const std::string& reason, Now now, std::vector<Action>& then,
               const model::Origin& by = {});
  // Restarts all tasks but the poststop ones in lifecycle order, also those that have ended. Nothing happens
  // to an allocation that ends.
  void begin_anew(const std::string& reason, Now now, std::vector<Action>& then,
                  const model::Origin& by = {});
  void signal(const std::string& task, const std::string& signal, Now now, std::vector<Action>& then);
  void on_prepared(const AllocPrepared& in, Now now, std::vector<Action>& then);
  void on_removed(const AllocRemoved& in);
  // TaskStarted, TaskExited, ...: passes the input to its task, then settles.
  template <class TaskInput>
  void on_task(const TaskInput& in, Now now, std::vector<Action>& then) {
    const auto it = tasks_.find(in.task.task);
    if (it == tasks_.end()) return;
    hand(it->second, in, now, then);
    settle(now, then);
  }
  void on_task(const TaskRemark& in, Now now, std::vector<Action>& then);
  void on_task(const TaskUnhealthy& in, Now now, std::vector<Action>& then);
  void on_task(const TemplateChanged& in, Now now, std::vector<Action>& then);
  void on_task(const ConditionChanged& in, Now, std::vector<Action>&) {
    if (const auto it = tasks_.find(in.task.task); it != tasks_.end()) it->second.runner.on_condition(in);
  }
  void on_checks(bool good, Now now, bool failed_start = false);
  void on_checks(const ChecksReported& in);
  void on_network(const NetworkReported& in, Now now, std::vector<Action>& then);
  void on_prefetched(const PrefetchEnded& in, Now now);
  void wake(Now now, std::vector<Action>& then);
  std::optional<Instant> next_deadline() const;

  const model::AllocPtr& alloc() const { return alloc_; }
  // Its directories are not ready yet.
  bool preparing() const { return stage_ == Stage::preparing; }
  // It waits for another allocation before it begins.
  bool waits() const { return !waits_.empty(); }
  // Its deployment still waits for its health.
  bool health_awaited() const { return health_.next_deadline().has_value(); }
  // Every task is dead.
  bool done() const;
  bool stopping() const { return stop_wanted_; }
  // Its tasks are being stopped or are to be, by the servers, by a user or because of one of the tasks.
  bool ending() const { return stop_wanted_ || stop_why_.has_value(); }
  bool removing() const { return remove_wanted_; }
  bool gone() const { return stage_ == Stage::gone; }
  const TaskRunner* task(const std::string& name) const;
  // visit(name, model::TaskState), in order of name.
  template <class Visit>
  void each_task(Visit visit) const {
    for (const auto& [name, member] : tasks_) visit(name, member.runner.state());
  }
  model::AllocClientUpdate report() const;
  Health::Tasks tasks_for_health() const;
  // The client status. report() has it too, except that it does not say "failed" before all tasks are dead.
  model::ClientStatus status() const;
  // Records of the tasks that changed since the last call.
  std::vector<TaskSaved> take_changed();
  // Adds the transitions of its tasks since the last call.
  void take_transitions(std::vector<TaskTransition>& out);

 private:
  enum class Stage { preparing, working, removing, gone };
  struct Member {
    TaskRunner runner;
    Role role;
    bool leader = false;
    TaskTransition::Kind told = TaskTransition::Kind::exited;
  };

  Member make_member(const model::Task& task, TaskRunner runner) const;
  // Whoever stops the allocation does not want its shutdown delays.
  bool in_a_hurry() const { return alloc_->desired_transition.no_shutdown_delay.value_or(false); }
  TaskRunner::Spec spec_of(const model::Task& task) const;
  const model::TaskGroup* group() const;
  void resume_stop(Now now);
  // names/client_network.cpp
  void report_services(const std::vector<std::string>& names);
  Duration stop_delay() const;
  void fail_waiting(Now now);
  bool keeps_trying(const Member& member, const Error& error) const;
  bool may_prepare_again() const;
  void on_setup_failed(const Error& error, Now now);

  static void hand(Member& m, const TaskStarted& in, Now now, std::vector<Action>& then) {
    m.runner.on_started(in, now, then);
  }
  void hand(Member& m, TaskStartFailed in, Now now, std::vector<Action>&);
  static void hand(Member& m, const TaskAttached& in, Now now, std::vector<Action>& then) {
    m.runner.on_attached(in, now, then);
  }
  static void hand(Member& m, const TaskNeverStarted& in, Now now, std::vector<Action>&) {
    m.runner.on_never_started(in, now);
  }
  static void hand(Member& m, const TaskLost& in, Now now, std::vector<Action>&) {
    m.runner.on_lost(in, now);
  }
  static void hand(Member& m, const TaskExited& in, Now now, std::vector<Action>&) {
    m.runner.on_exited(in, now);
  }

  void settle(Now now, std::vector<Action>& then);
  void stop_members(Now now, std::vector<Action>& then);
  void start_members(Now now, std::vector<Action>& then);
  std::optional<model::TaskEvent> reason_to_stop(Now now) const;
  bool only_sidecars_left() const;
  void limit_time(Now now);
  // What concerns the whole group is reported with its first task. Null if it has none.
  TaskRunner* first_task();
  bool is_overdue(Now now) const { return ends_at_ && *ends_at_ <= now.at; }
  bool may_start(Role role) const;
  bool may_begin(const Member& member) const;
  bool is_due(const Member& member) const;
  template <class Wanted>
  bool any(Wanted wanted) const {
    return std::any_of(tasks_.begin(), tasks_.end(), [&](const auto& item) { return wanted(item.second); });
  }

  model::AllocPtr alloc_;
  Options options_;
  Stage stage_ = Stage::preparing;
  std::map<std::string, Member> tasks_;
  std::string trouble_;  // why no task can run, if that is so
  std::string waits_;    // what it waits for before it begins
  // Why its directories, network or volumes could not be prepared. Adopted tasks go on, but none is started.
  std::optional<Error> setup_error_;
  unsigned failed_tries_ = 0;  // failures that only keeps_trying() has survived
  bool confirmed_ = false;
  bool dismissed_ = false;  // ended by the servers
  bool wanted_again_ = false;
  bool stop_wanted_ = false;  // by the servers or by users
  bool stop_deferred_ = false;
  bool remove_wanted_ = false;
  bool anew_ = false;                 // begin_anew() waits for the end of the tasks that run
  bool released_ = false;             // ReleaseAlloc was ordered
  std::optional<Instant> stop_from_;  // the end of the group's shutdown delay, while it lasts
  bool drained_ = false;              // NetworkReported::drained
  Health health_;
  std::optional<Instant> prefetch_at_;
  int prefetch_failures_ = 0;
  std::optional<Instant> ends_at_;            // the end of max_run_duration
  bool ran_out_ = false;                      // max_run_duration has been exceeded
  std::optional<model::TaskEvent> stop_why_;  // the event for which the other tasks are stopped
};

}  // namespace core::client
