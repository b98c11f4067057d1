// SPDX-License-Identifier: MPL-2.0
// Nodes that cannot reach each other in the cluster network, or lose packets: as a problem of a node, and as
// a lead for a job.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/health/problem.h"
#include "core/model/view.h"

namespace core::health {

// The result also depends on the other nodes, so it may change while this node does not.
std::optional<Suspicion> unreachable_problem(const model::StateView& view, const model::Node& node);
// A link of which both nodes report the loss is the problem of one of them.
std::optional<Suspicion> packet_loss_problem(const model::StateView& view, const model::Node& node);
// One sentence for each such pair with an allocation of the job in the cluster network. Reads all nodes.
std::vector<std::string> unreachable_pairs(const model::StateView& view, const model::Job& job);

}  // namespace core::health
