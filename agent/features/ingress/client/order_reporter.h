// SPDX-License-Identifier: MPL-2.0
// Carries out core::client::OrderReports.
#pragma once

#include <map>

#include "agent/client/node_driver.h"
#include "agent/gateway.h"
#include "core/features/ingress/client/order_reports.h"
#include "core/features/ingress/server/ingress_commands.h"
#include "net/http/client/client.h"
#include "net/uv/addresses/resolver.h"

namespace agent::client {

class OrderReporter {
 public:
  // Both must outlive the object. Make it before the node begins, so that it sees the restored allocations.
  OrderReporter(net::uv::Loop& loop, NodeDriver& node, Gateway& servers);

 private:
  using Reports = core::client::OrderReports;

  void observe(const core::AllocId& id, const core::client::AllocRunner* runner);
  void check(core::CallId call, const core::AllocId& id);
  void read(core::CallId call, const core::AllocId& id);
  void resolve(core::CallId call, core::server::ReportOrder report);
  void probe(core::CallId call, core::server::ReportOrder report, std::size_t next);
  void send(core::CallId call, core::server::ReportOrder report);

  net::uv::Loop& loop_;
  NodeDriver& node_;
  Gateway& servers_;
  std::map<core::CallId, net::uv::Resolve> lookups_;
  net::http::Client client_{loop_};
  net::uv::StepDriver<Reports> reports_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::client
