// SPDX-License-Identifier: MPL-2.0
// Metrics of a node: its allocations by status, and allocated and free resources. Set once per collection
// interval.
#pragma once

#include <functional>
#include <map>

#include "agent/gateway.h"
#include "core/client/alloc_runner.h"
#include "core/metrics/gauge_set.h"
#include "core/metrics/registry.h"
#include "core/model/node/node.h"
#include "net/uv/lifetime.h"
#include "net/uv/loop.h"

namespace agent::client {

// The labels of all metrics of a node.
core::metrics::Labels node_labels(const core::model::Node& node);

class NodeGauges {
 public:
  // Only the servers know the node's status and eligibility. `servers` outlives the object; null: these are
  // no labels.
  NodeGauges(net::uv::Loop& loop, core::metrics::Registry& registry, Gateway* servers)
      : loop_(loop), gauges_(registry), servers_(servers) {}

  void set(const core::model::Node& node, const std::map<core::AllocId, core::client::AllocRunner>& allocs);
  core::metrics::Labels labels(const core::model::Node& node) const;

 private:
  void ask_servers(const core::model::Node& node);

  net::uv::Loop& loop_;
  core::metrics::GaugeSet gauges_;
  Gateway* servers_;
  core::model::NodeStatus status_ = core::model::NodeStatus::initializing;
  core::model::Eligibility eligibility_ = core::model::Eligibility::eligible;
  core::Instant ask_at_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::client
