// SPDX-License-Identifier: MPL-2.0
// Gauges of a server: the lengths of its queues and the indexes of Raft. Set once per collection interval.
#pragma once

#include "agent/server/server_driver.h"
#include "core/metrics/registry.h"

namespace agent::server {

class ServerGauges {
 public:
  explicit ServerGauges(core::metrics::Registry& registry);
  void set(const ServerDriver& driver, core::Instant now);

 private:
  core::metrics::Gauge ready_, unacked_, held_back_, pending_, waiting_, blocked_, plans_, heartbeats_;
  core::metrics::Gauge applied_, last_;
};

}  // namespace agent::server
