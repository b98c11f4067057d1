// SPDX-License-Identifier: MPL-2.0
// Resource use of each running task, for telemetry.publish_allocation_metrics. The gauges of a task are
// removed when it ends, so that their number does not grow.
#pragma once

#include <map>
#include <optional>
#include <vector>

#include "agent/client/driver.h"
#include "core/client/alloc_runner.h"
#include "core/metrics/registry.h"

namespace agent::client {

class TaskGauges {
 public:
  // `labels`: those of the node. `mhz`: speed of one processor core.
  TaskGauges(core::metrics::Registry& registry, core::metrics::Labels labels, double mhz);

  // At each collection call begin(), set() for each running task, and end().
  void begin();
  void set(const core::model::Allocation& alloc, const std::string& task, const TaskUse& use,
           core::Instant now);
  void end();

 private:
  struct Known {
    std::vector<core::metrics::Gauge> gauges;
    std::optional<core::Instant> looked_at;
    std::uint64_t user_ns = 0, system_ns = 0;  // at that time
    bool runs = false;
  };
  Known& known(const core::model::Allocation& alloc, const std::string& task, bool by_cgroup);

  core::metrics::Registry& registry_;
  core::metrics::Labels labels_;
  double mhz_;
  std::map<core::client::TaskId, Known> tasks_;
};

}  // namespace agent::client
