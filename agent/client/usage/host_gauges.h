// SPDX-License-Identifier: MPL-2.0
// Resource use of the host, for telemetry.publish_node_metrics. It is read on a worker thread, because
// reading may wait for a disk. Until that is done no second read starts.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "agent/client/usage/host_use.h"
#include "core/metrics/gauge_set.h"
#include "core/metrics/registry.h"
#include "net/uv/lifetime.h"
#include "net/uv/worker.h"

namespace agent::client {

class HostGauges {
 public:
  // `registry` and `worker` outlive the object.
  HostGauges(core::metrics::Registry& registry, net::uv::Worker& worker, std::string alloc_root)
      : gauges_(registry), worker_(worker), alloc_root_(std::move(alloc_root)) {}

  // Reads the host on the worker, unless that is still under way.
  void set(core::metrics::Labels labels);

 private:
  void set(const HostUseNow& now, const core::metrics::Labels& labels);

  core::metrics::GaugeSet gauges_;
  net::uv::Worker& worker_;
  std::string alloc_root_;
  std::shared_ptr<HostUse> host_ =
      std::make_shared<HostUse>();  // shared with the job that runs on the worker
  bool reading_ = false;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::client
