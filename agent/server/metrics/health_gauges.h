// SPDX-License-Identifier: MPL-2.0
// The leader's gauges about the health of jobs and servers, and the status of nodes.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "core/metrics/gauge_set.h"
#include "core/model/alloc/job_health.h"
#include "core/model/view.h"
#include "core/server/cluster/peer_api.h"

namespace agent::server {

class HealthGauges {
 public:
  explicit HealthGauges(core::metrics::Registry& registry) : gauges_(registry) {}

  // Goes through the nodes, or the jobs, only if they have changed since the last call.
  void set(const core::model::StateView& view, const core::server::ClusterHealth& servers);
  // Deletes the gauges, for a server that does not lead.
  void clear();

 private:
  void count_nodes(const core::model::StateView& view);
  void count_jobs(const core::model::StateView& view);

  core::metrics::GaugeSet gauges_;
  std::shared_ptr<const void> nodes_counted_;
  std::map<core::model::NodeStatus, std::size_t> nodes_;
  std::optional<core::Index> records_counted_;
  std::map<core::model::Health, std::size_t> jobs_;
  std::vector<core::model::RecordPtr> listed_;  // the health of the jobs that have gauges of their own
};

}  // namespace agent::server
