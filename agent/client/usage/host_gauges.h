// SPDX-License-Identifier: MPL-2.0
// Resource use of the host, for telemetry.publish_node_metrics. It is read on a worker thread, because
// reading may wait for a disk. Until that is done no second read starts.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

#include "agent/client/usage/host_use.h"
#include "core/metrics/registry.h"
#include "net/uv/lifetime.h"
#include "net/uv/worker.h"

namespace agent::client {

class HostGauges {
 public:
  // All references must outlive the object. `labels`: those of the node.
  HostGauges(core::metrics::Registry& registry, core::metrics::Labels labels, net::uv::Worker& worker,
             std::string alloc_root);
  void set();

 private:
  using Named = std::map<std::string, std::vector<core::metrics::Gauge>>;  // by name of the processor or disk
  void set(const HostUseNow& now);
  std::vector<core::metrics::Gauge>& gauges_of(Named& known, const char* label, const std::string& name,
                                               const std::vector<const char*>& names);

  core::metrics::Registry& registry_;
  core::metrics::Labels labels_;
  net::uv::Worker& worker_;
  std::string alloc_root_;
  std::shared_ptr<HostUse> host_ =
      std::make_shared<HostUse>();  // shared with the job that runs on the worker
  bool looking_ = false;
  core::metrics::Gauge uptime_, total_, available_, used_, free_;
  Named cpus_, disks_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::client
