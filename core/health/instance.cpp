// SPDX-License-Identifier: MPL-2.0
#include "core/health/instance.h"

#include <fmt/format.h>

#include <algorithm>

#include "core/model/alloc/task_end.h"

namespace core::health {
namespace {

using model::ClientStatus;
using model::TaskEvent;
using model::TaskState;
using model::TaskStatus;

// Checks may fail for this long after a start. In an update or a drain the job's healthy_deadline counts.
constexpr Duration kWarmUp = 5s;
// A start that gives no reason may make no progress for this long.
constexpr Duration kStartTimeout = 5min;
// Crashes this close together are a loop. It is over when the task has run twice as long as it did before
// its last crash, within these bounds.
constexpr Duration kLoopWindow = 15min, kProofMin = 30s, kProofMax = 10min;
// Task events that report why a task cannot start.
constexpr std::string_view kObstacles[] = {model::kTemplateEvent, "Vault", "Consul", "Identity", "Volumes"};

// A restart that was asked for has no reason, and one after a reboot is not the task's fault.
bool is_crash(const TaskEvent& event) {
  const auto reason = event.details.find("restart_reason");
  if (reason == event.details.end()) return false;
  return event.type == "Not Restarting" || (event.type == "Restarting" && !reason->second.empty() &&
                                            reason->second.find("interrupted") == std::string::npos);
}

struct Crashes {
  std::int64_t count = 0;  // within kLoopWindow of the last
  Duration last_run{};
  bool still_down = false;  // it has not been started since
};

Crashes crashes_of(const TaskState& task, const model::Allocation& alloc) {
  Crashes out;
  const auto last = std::find_if(task.events.rbegin(), task.events.rend(), is_crash);
  if (last == task.events.rend()) return out;
  const auto is_start = [](const TaskEvent& event) { return event.type == "Started"; };
  const auto recent = [&](WallTime at) { return last->time - at <= kLoopWindow; };
  out.count = std::count_if(last, task.events.rend(),
                            [&](const auto& event) { return is_crash(event) && recent(event.time); });
  if (alloc.reschedule_tracker)
    out.count += std::ranges::count_if(alloc.reschedule_tracker->events,
                                       [&](const auto& event) { return recent(event.time); });
  if (const auto start = std::find_if(last, task.events.rend(), is_start); start != task.events.rend())
    out.last_run = last->time - start->time;
  out.still_down = std::none_of(task.events.rbegin(), last, is_start);
  return out;
}

class Examination {
 public:
  Examination(const model::Allocation& alloc, WallTime now) : alloc_(alloc), now_(now) {}

  Instance run() && {
    if (alloc_.client_status == ClientStatus::lost || alloc_.client_status == ClientStatus::unknown) {
      out_.node_lost = true;
      find(Condition::failing, "", "node " + alloc_.node_name + " sends no heartbeats");
    } else if (!alloc_.task_states.untroubled()) {
      examine_tasks(alloc_.task_states.unpack());
    }
    out_.unproven = alloc_.reschedule_tracker && !alloc_.reschedule_tracker->events.empty() &&
                    !passed(alloc_.create_time, kProofMin);
    return std::move(out_);
  }

 private:
  void find(Condition condition, const std::string& task, std::string text) {
    if (condition < out_.condition || (condition == out_.condition && !out_.text.empty())) return;
    out_.condition = condition;
    out_.task = task;
    out_.text = std::move(text);
  }

  // The node's clock may be ahead, but nothing has happened after its report.
  bool passed(WallTime from, Duration time) {
    const auto until = std::min(from, alloc_.modify_time) + time;
    if (now_ < until) out_.changes_at = std::min(out_.changes_at.value_or(until), until);
    return now_ >= until;
  }

  void examine_tasks(const model::TaskStates& tasks) {
    WallTime started;
    bool any_runs = false;
    for (const auto& [name, task] : tasks) {
      started = std::max(started, task.started_at.at);
      any_runs = any_runs || task.state == TaskStatus::running;
    }
    for (const auto& [name, task] : tasks)
      if (!examine_crashes(name, task) && !alloc_.client_terminal() && !is_poststop(name))
        examine_start(name, task, any_runs);
    if (alloc_.client_status == ClientStatus::failed)
      return find(Condition::failing, "", "failed: " + alloc_.client_description);
    if (alloc_.client_terminal()) return;
    if (tasks.empty() && passed(alloc_.create_time, kStartTimeout))
      find(Condition::waiting, "", "node " + alloc_.node_name + " has not begun the allocation");
    if (tasks.empty()) find(Condition::starting, "", "");
    const bool warms_up = out_.condition != Condition::ready || is_on_trial() || !passed(started, kWarmUp);
    for (const auto& [name, task] : tasks)
      for (const auto& check : task.checks) examine_check(name, check, warms_up);
  }

  // Returns whether the task is down or in a loop.
  bool examine_crashes(const std::string& name, const TaskState& task) {
    if (task.successful()) return false;
    const auto crashes = crashes_of(task, alloc_);
    const bool down = task.failed || crashes.still_down;
    const bool loops =
        crashes.count > 1 &&
        (down || !passed(task.started_at.at, std::clamp(2 * crashes.last_run, kProofMin, kProofMax)));
    if (!down && !loops) return false;
    find(loops ? Condition::crash_loop : Condition::failing, name,
         fmt::format("task {} {}: {}", name, loops && !task.failed ? "keeps failing" : "failed",
                     model::end_of(task)));
    return true;
  }

  void examine_start(const std::string& name, const TaskState& task, bool another_runs) {
    if (task.state == TaskStatus::running)
      if (const auto* failure = model::template_failure(task))
        find(Condition::ready, name, fmt::format("task {}: {}", name, failure->display_message));
    if (task.state != TaskStatus::pending || task.events.empty()) return;
    const auto& last = task.events.back();
    // The wait for a predecessor ends by itself, unlike that for a volume on a node that does not answer.
    const bool obstacle = std::ranges::find(kObstacles, last.type) != std::end(kObstacles) ||
                          last.display_message.find("does not respond") != std::string::npos;
    const bool stuck = obstacle || (!another_runs && passed(last.time, kStartTimeout));
    find(stuck ? Condition::waiting : Condition::starting, name,
         stuck || last.type == "Waiting"
             ? fmt::format("task {} has not started: {}", name, last.display_message)
             : "");
  }

  void examine_check(const std::string& task, const model::UnpassedCheck& check, bool warms_up) {
    if (check.pending) return find(Condition::starting, task, "");
    ++out_.failing_checks;
    if (check.service.empty()) return find(Condition::failing, task, check.output);
    find(warms_up ? Condition::starting : Condition::failing, task,
         fmt::format("check {} of service {} fails{}{}", quoted(check.check), check.service,
                     check.output.empty() ? "" : ": ", check.output));
  }

  // Whether the allocation is a replacement or part of an update, and its node has yet to report its health.
  bool is_on_trial() const {
    if (alloc_.health.healthy || !alloc_.job || alloc_.job->ends()) return false;
    return !alloc_.previous_allocation->empty() || (!alloc_.deployment_id->empty() && alloc_.job_version > 0);
  }

  bool is_poststop(const std::string& name) const {
    const auto* group = alloc_.job ? alloc_.job->group(alloc_.task_group) : nullptr;
    return group != nullptr && std::ranges::any_of(group->tasks, [&](const model::Task& task) {
             return task.name == name && task.lifecycle &&
                    task.lifecycle->hook == model::LifecycleHook::poststop;
           });
  }

  const model::Allocation& alloc_;
  WallTime now_;
  Instance out_;
};

}  // namespace

Instance examine(const model::Allocation& alloc, WallTime now) { return Examination(alloc, now).run(); }

}  // namespace core::health
