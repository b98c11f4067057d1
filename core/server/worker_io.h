// SPDX-License-Identifier: MPL-2.0
// The batches of evaluations that a server hands to scheduling workers, and their results.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "core/model/log/event.h"
#include "core/model/view.h"

namespace core::sched {
class Roster;
}

namespace core::server {

// A worker's result for one evaluation.
struct ScheduleTask {
  model::EvalPtr eval;
  std::string token;          // the broker's lease
  std::uint64_t seed = 0;     // for the worker's generator
  std::uint32_t attempt = 0;  // plans in a row that were refused and placed nothing
};
struct ScheduleBatch {
  std::uint32_t worker = 0;
  std::vector<ScheduleTask> tasks;
  std::shared_ptr<const model::StateView> view;
  std::vector<std::shared_ptr<const model::Plan>> in_flight;  // accepted, but not part of the view yet
  WallTime now;
  model::SchedulerConfig config = {};
  std::uint64_t moves_max = 0;                       // see Config::rebalance
  std::shared_ptr<const sched::Roster> roster = {};  // of an earlier batch, in case no node has changed
};
struct ScheduleResult {
  EvalId eval;
  std::string token;
  std::uint32_t attempt = 0;
  std::string type;                      // the evaluation's
  Duration took{};                       // to schedule it; not measured for core evaluations
  bool core = false;                     // a core evaluation: only `collected` counts
  model::Plan plan;                      // may be empty
  std::vector<model::Evaluation> evals;  // the finished evaluation and its follow-ups
  std::vector<model::Event> collected;   // of a core evaluation: what to remove
  std::vector<AllocId> moves;            // of one that rebalances
};
// A worker is done with the tasks of one batch.
struct Scheduled {
  std::uint32_t worker = 0;
  std::vector<ScheduleResult> results;
  std::shared_ptr<const sched::Roster> roster = {};  // for later batches; may be null
};

}  // namespace core::server
