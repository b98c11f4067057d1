// SPDX-License-Identifier: MPL-2.0
#include "core/client/hooks/restart_turns.h"

#include <algorithm>

namespace core::client::hooks {
namespace {

constexpr Duration kTurnPollInterval = 2s;

}  // namespace

AllocCondition condition_of(const AllocRunner* runner, const model::CheckResults& checks, WallTime restarted,
                            WallTime now) {
  if (runner == nullptr || runner->ending() || runner->done()) return AllocCondition::ended;
  const auto tasks = runner->tasks_for_health();
  if (!tasks.running || now - std::max(tasks.since, restarted) < min_healthy_time(*runner->alloc()))
    return AllocCondition::unhealthy;
  const bool passing = std::all_of(checks.begin(), checks.end(), [](const auto& check) {
    const auto status = check.second.status;
    return status == model::CheckStatus::success || status == model::CheckStatus::warning ||
           check.second.mode == "readiness";
  });
  return passing ? AllocCondition::healthy : AllocCondition::unhealthy;
}

void RestartTurns::request(const TaskId& task) {
  turns_[task.alloc].tasks.insert(task.task);
  if (!waits_.in_call(task.alloc)) waits_.until(task.alloc, context_.now.at);
}

void RestartTurns::inherit(const AllocId& alloc) {
  turns_[alloc].held = true;
  if (!waits_.in_call(alloc)) waits_.until(alloc, context_.now.at);
}

void RestartTurns::wake() {
  for (const auto& alloc : waits_.take_due(context_.now.at)) {
    const auto& turn = turns_.at(alloc);
    const auto condition = condition_(alloc, turn.restarted);
    const bool finished = turn.tasks.empty() && condition == AllocCondition::healthy;
    if (!finished && condition != AllocCondition::ended) {
      waits_.call(alloc, TakeTurn{.alloc = alloc, .held = turn.held});
      continue;
    }
    // The turn of an ended allocation is left to lapse: the servers may not know of its failure yet.
    if (finished && turn.held) context_.outbox.call(TakeTurn{.alloc = alloc, .held = true, .done = true});
    turns_.erase(alloc);
  }
}

void RestartTurns::on_reply(const Replied& reply) {
  const auto alloc = waits_.take_caller(reply.call);
  if (!alloc) return;
  waits_.until(*alloc, context_.now.at + kTurnPollInterval);
  auto& turn = turns_.at(*alloc);
  if (!reply.result.ok()) {
    if (std::exchange(turn.reported, true)) return;
    for (const auto& task : turn.tasks)
      context_.emit({*alloc, task}, kTemplateEvent,
                    "Template re-rendered, restart waits: " + reply.result.error().detail);
    return;
  }
  turn.held = true;
  if (turn.tasks.empty()) return;
  turn.restarted = context_.now.wall;
  turn.reported = false;
  for (const auto& task : std::exchange(turn.tasks, {}))
    context_.to_client.push_back(RestartAsked{
        .alloc = *alloc, .task = task, .reason = "Template with change_mode rolling re-rendered"});
}

}  // namespace core::client::hooks
