// SPDX-License-Identifier: MPL-2.0
// Carries out core::client::ProxyCare.
#pragma once

#include "agent/client/node_driver.h"
#include "core/features/ingress/client/proxy_care.h"
#include "net/http/client/client.h"

namespace agent::client {

class ProxyCareDriver {
 public:
  // `node` must outlive the object.
  ProxyCareDriver(net::uv::Loop& loop, NodeDriver& node, const core::Logger& logger);

  // See close_proxy().
  void close(core::Duration time, std::move_only_function<void()> done);

 private:
  using Care = core::client::ProxyCare;

  void observe(const core::AllocId& id, const core::client::AllocRunner* runner);
  void carry_out(Care::Output& out);
  void change_ports(const Care::ClosePorts& request, net::uv::Done<core::Unit> then);
  void start(core::CallId call, const Care::HoldImage& request);
  void start(core::CallId call, const Care::CloseSilent& request);
  void start(core::CallId call, const Care::ClosePorts& request);
  void start(core::CallId call, const Care::ProbeRoutes& request);

  net::uv::Loop& loop_;
  NodeDriver& node_;
  core::Logger log_;
  std::map<core::AllocId, core::model::AllocPtr> proxies_;
  std::map<core::CallId, std::unique_ptr<SetupStep>> holds_;
  bool warned_of_connections_ = false;
  std::optional<net::uv::Worker> ports_worker_;  // from its first use; it must not wait behind other work
  net::http::Client client_;
  net::uv::StepDriver<Care> care_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::client
