// SPDX-License-Identifier: MPL-2.0
// Owns the agent's metrics and drives them with one timer: sets gauges once per collection interval, ends the
// intervals of the registry on time, and sends to the sinks at least once a second.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "agent/config/services.h"
#include "agent/metrics/process_use.h"
#include "agent/metrics/statsd.h"
#include "agent/metrics/statsite.h"
#include "core/metrics/registry.h"
#include "net/uv/timer.h"

namespace agent::metrics {

class Telemetry {
 public:
  // `node`: the agent's name, for telemetry.use_node_name. Errc::invalid: a sink's address is malformed.
  static core::Result<std::unique_ptr<Telemetry>> start(net::uv::Loop& loop, const config::Telemetry& config,
                                                        const std::string& node, core::Logger logger);

  // Telemetry must outlive everything that uses the registry.
  core::metrics::Registry& registry() { return registry_; }
  // `set` is called once per collection interval, to set gauges. Empty: stops these calls.
  void collect_with(std::function<void()> set) { set_ = std::move(set); }

  // See core/metrics/render.h.
  std::string json();
  std::string prometheus();
  std::string dump();

 private:
  Telemetry(net::uv::Loop& loop, const config::Telemetry& config, core::metrics::Registry::Options options);
  void tick();
  void collect();
  void tell_sinks();
  void arm();
  bool has_sinks() const { return statsd_ || statsite_; }

  net::uv::Loop& loop_;
  core::WallTime started_;
  core::Duration every_;
  core::metrics::Registry registry_;
  ProcessGauges process_;
  std::function<void()> set_;
  std::optional<Statsd> statsd_;
  std::optional<Statsite> statsite_;
  core::Instant collect_at_;
  net::uv::Timer timer_;
};

}  // namespace agent::metrics
