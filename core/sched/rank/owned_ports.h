// SPDX-License-Identifier: MPL-2.0
// The static ports of system jobs with Privileges::owns_static_ports.
#pragma once

#include <set>
#include <vector>

#include "core/model/view.h"
#include "core/sched/rules/constraint.h"

namespace core::sched {

// Whether the allocation holds a TCP port that `owner` asks for.
bool holds_port_of(const model::Job& owner, const model::Allocation& alloc);

// The ports are withheld on every node that their owner is meant for, also while it is not placed there.
// Another job with such a port would get the requests that are meant for the owner.
class OwnedPorts {
 public:
  // For placements of `job`.
  OwnedPorts(const model::StateView& view, const model::Job& job);
  // The ports that the job may not take on the node. It keeps those that it holds there.
  std::vector<model::Port> withheld_on(const model::Node& node) const;

 private:
  struct Owner {
    model::JobPtr job;
    std::vector<Predicate> constraints;
    std::vector<model::Port> ports;
  };
  std::vector<Owner> owners_;
  std::set<std::pair<NodeId, std::int64_t>> held_;
};

}  // namespace core::sched
