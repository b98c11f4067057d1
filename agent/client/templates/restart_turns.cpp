// SPDX-License-Identifier: MPL-2.0
#include "agent/client/templates/restart_turns.h"

#include <utility>

namespace agent::client {
namespace {

constexpr core::Duration kAskTurnEvery = std::chrono::seconds(2);

}  // namespace

RestartTurns::RestartTurns(net::uv::Loop& loop, Hooks hooks)
    : loop_(loop), hooks_(std::move(hooks)), timer_(loop, [this] { look(); }) {}

void RestartTurns::want(const core::client::TaskId& task) {
  turns_[task.alloc].tasks.insert(task.task);
  timer_.arm(loop_.now());
}

void RestartTurns::inherit(const core::AllocId& alloc) {
  turns_[alloc].has_one = true;
  timer_.arm(loop_.now());
}

void RestartTurns::look() {
  for (auto at = turns_.begin(); at != turns_.end();) {
    const auto& [alloc, turn] = *at;
    const auto stand = hooks_.stand(alloc, turn.restarted);
    const bool over = stand == Stand::ended || (turn.tasks.empty() && stand == Stand::works);
    if (!over) {
      ask(alloc, turn);
      ++at;
      continue;
    }
    // The turn of one that has ended is left to lapse: the servers may not know of its failure yet.
    if (turn.has_one && stand == Stand::works) hooks_.ask(alloc, true, true, [](const core::Status&) {});
    at = turns_.erase(at);
  }
  if (!turns_.empty()) timer_.arm(loop_.now() + kAskTurnEvery);
}

void RestartTurns::ask(const core::AllocId& alloc, const Turn& turn) {
  hooks_.ask(alloc, turn.has_one, false, lifetime_.guard([this, alloc = alloc](const core::Status& answer) {
    answer.ok() ? granted(alloc) : refused(alloc, answer.error().detail);
  }));
}

void RestartTurns::granted(const core::AllocId& alloc) {
  const auto found = turns_.find(alloc);
  if (found == turns_.end()) return;
  auto& turn = found->second;
  turn.has_one = true;
  if (turn.tasks.empty()) return;
  turn.restarted = loop_.wall();
  turn.told = false;
  for (const auto& task : std::exchange(turn.tasks, {})) hooks_.restart({alloc, task});
}

void RestartTurns::refused(const core::AllocId& alloc, const std::string& reason) {
  const auto found = turns_.find(alloc);
  if (found == turns_.end() || std::exchange(found->second.told, true)) return;
  for (const auto& task : found->second.tasks) hooks_.waits({alloc, task}, reason);
}

}  // namespace agent::client
