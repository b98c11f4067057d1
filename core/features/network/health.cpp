// SPDX-License-Identifier: MPL-2.0
// What the cluster network adds to the health of jobs and nodes.
#include "core/features/network/model/cluster_network.h"
#include "core/features/network/model/refused_connections.h"
#include "core/features/network/model/unreachable.h"
#include "core/health/feature_table.h"

namespace core {
namespace {

std::string cluster_network_fault(const model::StateView& view) {
  const auto network = model::ClusterNetwork::of(view);
  if (!network.enabled) return "; the cluster network is off; to switch it on: nomad network enable";
  std::string out;
  view.each_node([&](const model::NodePtr& node) {
    const bool bridges = model::has_firewall(*node);
    if (!out.empty() || node->away() || (bridges && model::in_cluster_network(*node))) return;
    out =
        "; node " + node->name + " is not in the cluster network: " +
        (model::in_cluster_network(*node) ? "it needs an agent that is root, and the Debian package nftables"
                                          : model::why_outside_network(*node, network));
  });
  return out;
}

void add_network_leads(const model::StateView& view, const model::Job& job, WallTime now,
                       std::vector<health::Lead>& leads) {
  if (!job.stop)
    for (auto& pair : health::unreachable_pairs(view, job))
      leads.push_back({health::LeadKind::dependency, std::move(pair)});
  for (auto& lead : health::refused_connections(view, job, now)) leads.push_back(std::move(lead));
}

void add_link_problems(const model::StateView& view, const model::Node& node,
                       std::vector<health::Suspicion>& problems) {
  if (auto problem = health::unreachable_problem(view, node)) problems.push_back(std::move(*problem));
  if (auto problem = health::packet_loss_problem(view, node)) problems.push_back(std::move(*problem));
}

}  // namespace

extern const health::FeatureTable kNetworkHealth{
    .explain_missing_network = cluster_network_fault,
    .add_leads = add_network_leads,
    .add_node_problems = add_link_problems,
};

}  // namespace core
