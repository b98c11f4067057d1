// SPDX-License-Identifier: MPL-2.0
// Carries out core::ingress::TrafficMeter, and gives its samples to the usage history, the metrics and the
// leader.
#pragma once

#include "agent/client/usage/node_watch.h"
#include "agent/features/ingress/client/access_log.h"
#include "agent/gateway.h"
#include "core/features/ingress/traffic/meter.h"
#include "core/metrics/registry.h"
#include "net/http/client/client.h"

namespace agent::client {

class TrafficReporter {
 public:
  // All must outlive the object.
  TrafficReporter(net::uv::Loop& loop, NodeDriver& node, Gateway& servers, NodeWatch& history,
                  core::metrics::Registry& metrics);

 private:
  using Meter = core::ingress::TrafficMeter;
  using Done = net::uv::Done<core::ingress::ProxyReading>;

  void observe(const core::AllocId& id, const core::client::AllocRunner* runner);
  void ask_proxy(const core::AllocId& id, Done done);
  void read_files(const core::AllocId& id, core::ingress::ProxyTexts texts, Done done);
  void publish(std::vector<core::usage::RouteSample> samples);
  std::vector<core::metrics::Counter> counters_for(const core::usage::RouteKey& route);

  NodeDriver& node_;
  Gateway& servers_;
  NodeWatch& history_;
  core::metrics::Registry& metrics_;
  std::map<core::usage::RouteKey, std::vector<core::metrics::Counter>> counters_;
  std::shared_ptr<AccessLogReader> log_ = std::make_shared<AccessLogReader>();  // accessed only by the worker
  bool sending_ = false;
  net::http::Client client_;
  net::uv::StepDriver<Meter> meter_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::client
