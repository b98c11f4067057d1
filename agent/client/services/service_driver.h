// SPDX-License-Identifier: MPL-2.0
// Carries out the requests of core::client::services: calls to Consul and to the servers, and health checks.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>

#include "agent/client/node_driver.h"
#include "agent/client/services/consul_tokens.h"
#include "agent/client/services/probe.h"
#include "agent/config/config.h"
#include "agent/discovery/http_service.h"
#include "agent/gateway.h"
#include "core/client/services/services.h"
#include "net/uv/step_driver.h"

namespace agent::client::services {

class ServiceDriver {
 public:
  // `tokens` (may be null), `node` and `servers` must outlive the object. `on_consul` is called when it is
  // known whether this node has a Consul agent, and when that changes.
  ServiceDriver(net::uv::Loop& loop, core::Result<discovery::HttpService::Options> consul,
                ConsulTokens* tokens, NodeDriver& node, Gateway& servers,
                std::function<void(bool present)> on_consul, const core::Logger& logger);

  // Call when the servers have registered this node, and when their state was restored.
  void on_servers_ready();
  // Call when everything was stopped: calls `done` when all services were removed from Consul, or after a
  // second. The servers remove services of ended allocations themselves.
  void settle(std::function<void()> done);

 private:
  void observe_alloc(const core::AllocId& alloc, const core::client::AllocRunner* runner);
  void carry_out(Output& out);
  void start(core::CallId call, CallConsul& request);
  void start(core::CallId call, UpdateCatalog& request);
  void start(core::CallId call, RunCheck& request);

  net::uv::Loop& loop_;
  ConsulTokens* tokens_;
  NodeDriver& node_;
  Gateway& servers_;
  std::function<void(bool)> on_consul_;
  std::optional<discovery::HttpService> consul_;
  CheckTls tls_;
  std::map<core::CallId, std::unique_ptr<Probe>> probes_;
  std::function<void()> on_settled_;
  net::uv::Timer settle_timer_;
  net::uv::StepDriver<Services> machine_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::client::services
