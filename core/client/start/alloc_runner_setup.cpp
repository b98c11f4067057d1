// SPDX-License-Identifier: MPL-2.0
// The part of AllocRunner that comes before its tasks: the wait for other allocations, and the preparation of
// its directories, network and volumes. No task starts unless this agent has prepared them.
#include <algorithm>
#include <utility>

#include "core/base/assert.h"
#include "core/client/alloc_runner.h"
#include "core/client/task_events.h"

namespace core::client {
namespace {

constexpr Duration kFirstSetupDelay = 2s, kLastSetupDelay = 15s;

}  // namespace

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
  setup_error_.reset();
  if (!in.status.ok()) on_setup_failed(in.status.error(), now);
  settle(now, then);
}

// A Compose service with `restart: always` survives a failure that can pass. It does so on this node if the
// servers might not replace the allocation: they reschedule none of a failed deployment, and none of a group
// for every node. An instance that was healthy leaves a broken node, but waits for its port.
bool AllocRunner::keeps_trying(const Member& member, const Error& error) const {
  const auto* task = task_of(*alloc_, member.runner.id().task);
  if (task == nullptr || !properties_of(*alloc_->job).recovers_from_unhealthy ||
      !restart_rules(*alloc_->job, *group(), *task).mode_delay)
    return false;
  if (error.code == Errc::invalid || error.code == Errc::unsupported || error.code == Errc::denied)
    return false;
  if (alloc_->job->everywhere(*group())) return true;
  return !alloc_->deployment_id->empty() &&
         (error.code == Errc::in_use || !health_.verdict().healthy.value_or(false));
}

// A preparation withdraws the allocation's services, so no task may run beside it.
bool AllocRunner::may_prepare_again() const {
  ASSERT(setup_error_);
  return !ending() && !inherits() && !any([this](const Member& m) {
    return m.runner.has_process() || m.runner.phase() == Phase::attaching ||
           (is_due(m) && !keeps_trying(m, *setup_error_));
  });
}

void AllocRunner::on_setup_failed(const Error& error, Now now) {
  setup_error_ = Error{error.code, "failed to setup alloc: " + error.detail};
  const bool all_give_up = !any([&](const Member& m) { return keeps_trying(m, error); });
  if (all_give_up || !may_prepare_again()) return fail_waiting(now);
  const auto delay =
      std::min<Duration>(kFirstSetupDelay * (1U << std::min(failed_tries_++, 4U)), kLastSetupDelay);
  const auto text = "failed to setup alloc on node " + alloc_->node_name + ": " + error.detail;
  for (auto& [name, member] : tasks_) {
    if (!is_due(member)) continue;
    auto event = events::setup_failed(text, now.wall);
    event.details.erase("fails_task");
    member.runner.postpone(std::move(event), delay, now);
  }
}

void AllocRunner::hand(Member& m, TaskStartFailed in, Now now, std::vector<Action>&) {
  if (!in.recoverable && !in.invalid && keeps_trying(m, in.error)) {
    in.recoverable = true;
    ++failed_tries_;
  }
  m.runner.on_start_failed(in, now);
}

void AllocRunner::fail_waiting(Now now) {
  for (auto& [name, member] : tasks_)
    if (member.runner.waiting())
      member.runner.fail(events::setup_failed(setup_error_->detail, now.wall), now);
}

}  // namespace core::client
