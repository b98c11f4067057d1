// SPDX-License-Identifier: MPL-2.0
// The part of AllocRunner that comes before its tasks: the wait for other allocations, and the preparation of
// its directories, network and volumes. No task starts unless this agent has prepared them.
#include <algorithm>
#include <utility>

#include "core/base/assert.h"
#include "core/client/alloc_runner.h"
#include "core/client/task_events.h"

namespace core::client {

void AllocRunner::wait(std::string text, Now now) {
  waits_ = std::move(text);
  for (auto& [name, member] : tasks_) {
    const auto& told = member.runner.state().events;  // an earlier agent may have said it already
    if (std::ranges::find(told, waits_, &model::TaskEvent::display_message) == told.end())
      member.runner.on_remark({{alloc_->id, name}, "Waiting", waits_}, now);
  }
}

// The end of the group's shutdown delay is not recorded. If no task was stopped yet, it begins again.
void AllocRunner::resume_stop(Now now) {
  if (std::exchange(stop_wanted_, true)) return;
  const auto* placed = group();
  if (placed != nullptr && !in_a_hurry() &&
      any([](const Member& m) { return m.runner.phase() == Phase::attaching; }) &&
      !any([](const Member& m) { return m.runner.stopped(); }))
    stop_from_ = now.at + stop_delay();
}

void AllocRunner::begin(Now now, std::vector<Action>& then, const std::vector<AllocId>& survivors) {
  ASSERT(stage_ == Stage::preparing);
  waits_.clear();
  health_.begin(now);
  if (alloc_->desired_transition.prefetch.value_or(false)) prefetch_at_ = now.at;
  if (alloc_->server_terminal()) resume_stop(now);
  const bool to_find = any([](const Member& m) { return m.runner.phase() == Phase::attaching; });
  const bool cleans_up = any([](const Member& m) { return m.runner.ever_started(); }) &&
                         any([](const Member& m) { return m.role == Role::poststop && m.runner.waiting(); });
  if (done() || (stop_wanted_ && !to_find && !cleans_up && !hands_data_on())) {
    stage_ = Stage::working;  // nothing to prepare for
    return settle(now, then);
  }
  const bool to_inherit = inherits();
  then.push_back(PrepareAlloc{alloc_, to_inherit, survivors});
  // No task is announced before the data is there: the next agent takes it over only for a fresh allocation.
  if (stop_wanted_ || to_inherit || !survivors.empty()) return;
  for (auto& [name, member] : tasks_)
    if (may_begin(member)) member.runner.announce(now);
}

void AllocRunner::on_prepared(const AllocPrepared& in, Now now, std::vector<Action>& then) {
  if (stage_ != Stage::preparing) return;
  stage_ = Stage::working;
  for (auto& [name, member] : tasks_) {
    if (!in.note.empty()) member.runner.note(in.note, now);
    if (member.runner.phase() == Phase::attaching) member.runner.attach(alloc_, then);
    if (!member.runner.announced()) continue;
    if (in.status.ok() && !stop_wanted_ && !is_overdue(now))
      member.runner.start(alloc_, now, then);
    else
      member.runner.withdraw();
  }
  if (!in.status.ok()) {
    setup_error_ = "failed to setup alloc: " + in.status.error().detail;
    fail_waiting(now);
  }
  settle(now, then);
}

void AllocRunner::fail_waiting(Now now) {
  for (auto& [name, member] : tasks_)
    if (member.runner.waiting()) member.runner.fail(events::setup_failed(setup_error_, now.wall), now);
}

}  // namespace core::client
