// SPDX-License-Identifier: MPL-2.0
// What sets the jobs of the ingress (core/features/ingress/jobs.h) apart for the scheduler.
#pragma once

#include <set>
#include <vector>

#include "core/model/view.h"
#include "core/sched/rules/constraint.h"

namespace core::sched {

bool is_ingress_proxy(const model::Job& job);
// A run of lego. It is short, and must not wait for room, so it reserves none.
bool is_certificate_order(const model::Job& job);
// Whether the allocation has a port that the proxy asks for.
bool holds_port_of(const model::Job& proxy, const model::Allocation& alloc);

// The proxies' ports are theirs on every node that they are meant for, also while no proxy is placed there.
// Whoever had such a port would get the requests for all hosts.
class ProxyPorts {
 public:
  // For placements of `job`.
  ProxyPorts(const model::StateView& view, const model::Job& job);
  // The ports that the job may not take on the node. It keeps those that it holds there.
  std::vector<model::Port> withheld_on(const model::Node& node) const;

 private:
  struct Proxy {
    model::JobPtr job;
    std::vector<Predicate> constraints;
    std::vector<model::Port> ports;
  };
  std::vector<Proxy> proxies_;
  std::set<std::pair<NodeId, std::int64_t>> held_;
};

}  // namespace core::sched
