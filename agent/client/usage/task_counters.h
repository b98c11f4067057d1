// SPDX-License-Identifier: MPL-2.0
// Counts how often each task was started, restarted, completed and failed, for
// telemetry.publish_allocation_metrics. The counts come from comparing task states at each collection. The
// counters of an allocation are removed with it.
#pragma once

#include <map>

#include "core/client/io.h"
#include "core/metrics/registry.h"
#include "core/model/alloc/alloc.h"

namespace agent::client {

// The labels of all metrics of a task: those of the node plus its own.
core::metrics::Labels task_labels(core::metrics::Labels node, const core::model::Allocation& alloc,
                                  const std::string& task);

class TaskCounters {
 public:
  // `labels`: those of the node.
  TaskCounters(core::metrics::Registry& registry, core::metrics::Labels labels);

  // At each collection call begin(), set() for each task, and end(). The first collection only records the
  // starting point: what happened before this agent started is not counted.
  void begin();
  void set(const core::model::Allocation& alloc, const std::string& task,
           const core::model::TaskState& state);
  void end();

 private:
  struct Known {
    core::metrics::Counter running, restart, complete, failed;
    core::model::TaskStatus status = core::model::TaskStatus::pending;
    std::uint64_t restarts = 0;
    bool there = false;
  };
  Known& known(const core::model::Allocation& alloc, const std::string& task);

  core::metrics::Registry& registry_;
  core::metrics::Labels labels_;
  bool looked_ = false;
  std::map<core::client::TaskId, Known> tasks_;
};

}  // namespace agent::client
