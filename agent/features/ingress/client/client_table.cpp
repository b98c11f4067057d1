// SPDX-License-Identifier: MPL-2.0
// What the ingress adds to a client.
#include "agent/client/feature_role.h"
#include "agent/features/ingress/client/close_proxy.h"
#include "agent/features/ingress/client/order_reporter.h"
#include "agent/features/ingress/client/proxy_care_driver.h"
#include "agent/features/ingress/client/release_reporter.h"
#include "agent/features/ingress/client/traffic_reporter.h"
#include "core/features/ingress/jobs.h"
#include "core/features/ingress/server/queries.h"

namespace agent::client {
namespace {

class IngressRole final : public FeatureRole {
 public:
  IngressRole(RoleContext context, NodeAdditions&) : context_(std::move(context)) {}

  void attach(const NodeParts& node) override {
    orders_.emplace(context_.loop, node.driver, context_.gateway);
  }
  void begin(const NodeParts& node) override {
    traffic_.emplace(context_.loop, node.driver, context_.gateway, node.watch, context_.metrics);
    releases_.emplace(context_.loop, node.driver, context_.gateway);
    proxy_care_.emplace(context_.loop, node.driver, context_.logger);
  }
  void detach() override {
    proxy_care_.reset();
    releases_.reset();
    traffic_.reset();
    orders_.reset();
  }
  ProxyCareDriver* proxy_care() { return proxy_care_ ? &*proxy_care_ : nullptr; }

 private:
  RoleContext context_;
  std::optional<OrderReporter> orders_;
  std::optional<TrafficReporter> traffic_;
  std::optional<ReleaseReporter> releases_;
  std::optional<ProxyCareDriver> proxy_care_;
};

bool is_ingress_proxy(const core::model::Allocation& alloc) {
  return alloc.ns == core::model::kIngressNamespace && alloc.job_id.text == core::ingress::kProxyJob;
}

std::optional<core::server::QueryRequest> query_for_ingress(const core::tmpl::Need& need) {
  if (need.source != core::tmpl::Need::Source::ingress) return std::nullopt;
  return core::server::GetIngressPart{need.path};
}

}  // namespace

void close_proxy(const LocalNode& node, core::Duration time, std::move_only_function<void()> done) {
  auto* const role = find_role<IngressRole>(node);
  auto* const care = role != nullptr ? role->proxy_care() : nullptr;
  care != nullptr ? care->close(time, std::move(done)) : done();
}

}  // namespace agent::client

namespace agent {

extern const client::FeatureTable kIngressClientTable{
    .make_role = client::make_role<client::IngressRole>,
    .needs_open_ports = client::is_ingress_proxy,
    .template_query = client::query_for_ingress,
};

}  // namespace agent
