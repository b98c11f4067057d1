// SPDX-License-Identifier: MPL-2.0
// Restarts for change_mode = "rolling": the instances of a group restart one after another. The servers say
// whose turn it is (core/leader/turns.h). An allocation keeps its turn until it is healthy again, so a change
// that breaks the first instances does not reach the others.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>

#include "core/client/alloc_runner.h"
#include "core/client/hooks/context.h"
#include "core/model/alloc/check.h"

namespace core::client::hooks {

enum class AllocCondition { ended, unhealthy, healthy };
// Healthy: all tasks have run for min_healthy_time since `restarted`, and the checks pass. `runner` may be
// null.
AllocCondition condition_of(const AllocRunner* runner, const model::CheckResults& checks, WallTime restarted,
                            WallTime now);
using ConditionOf = std::function<AllocCondition(const AllocId& alloc, WallTime restarted)>;

class RestartTurns {
 public:
  RestartTurns(Context& context, ConditionOf condition)
      : context_(context), condition_(std::move(condition)), waits_(context.outbox) {}

  void request(const TaskId& task);
  // The allocation replaces another, which the new files may have broken: it holds a turn until it is
  // healthy.
  void inherit(const AllocId& alloc);

  void on_reply(const Replied& reply);
  void wake();
  std::optional<Instant> next_deadline() const { return waits_.next_deadline(); }
  bool empty() const { return turns_.empty() && waits_.empty(); }

 private:
  struct Turn {
    std::set<std::string> tasks;  // to be restarted
    bool held = false;
    bool reported = false;  // users were told that the restart waits
    WallTime restarted;
  };

  Context& context_;
  ConditionOf condition_;
  std::map<AllocId, Turn> turns_;
  Waits<AllocId, Request> waits_;
};

}  // namespace core::client::hooks
