// SPDX-License-Identifier: MPL-2.0
#include "core/features/network/model/unreachable.h"

#include <algorithm>
#include <format>
#include <set>

#include "core/base/limits.h"
#include "core/base/text/join.h"
#include "core/features/network/model/reach.h"

namespace core::health {
namespace {

// A dead machine is unreachable before it is marked as down. So a problem that only one of two nodes reports
// is listed after this delay.
constexpr Duration kOneSidedWait = 45s;

}  // namespace

std::optional<Suspicion> unreachable_problem(const model::StateView& view, const model::Node& node) {
  const auto others = model::unreachable_from(view, node);
  if (others.empty()) return std::nullopt;
  std::vector<std::string> names, places;
  bool mutual = false, used = false;
  for (const auto& other : others) {
    names.push_back(other->name);
    places.push_back(model::peer_text(view, *other));
    mutual = mutual || model::names_unreachable(*other, node.id);
    used = used || model::runs_network_groups(view, other->id);
  }
  used = used && model::runs_network_groups(view, node.id);
  return Suspicion{
      identified(
          {.kind = ObjectKind::node,
           .name = node.name,
           .object_id = node.id.text,
           .severity = used ? Severity::critical : Severity::warning,
           .cause = CauseKind::unreachable,
           .summary =
               std::format("node {} cannot reach {} in the cluster network", node.name, join(names, ", ")),
           .detail = std::format("{} gets no WireGuard packets from {}", model::peer_text(view, node),
                                 join(places, ", ")),
           .remedy = "Allow that UDP port in the firewalls between them, also the provider's. If both are "
                     "behind NAT, forward the port to one of them."}),
      mutual ? Duration{} : kOneSidedWait};
}

std::optional<Suspicion> packet_loss_problem(const model::StateView& view, const model::Node& node) {
  std::vector<std::string> names, shares;
  bool leads = false;
  for (const auto& [other, percent] : model::lossy_peers_of(view, node)) {
    const auto theirs = model::lossy_peers_of(view, *other);
    const bool mutual = std::ranges::any_of(theirs, [&](const auto& one) { return one.node->id == node.id; });
    if (mutual && other->name < node.name) continue;
    leads = leads || node.name < other->name;
    names.push_back(other->name);
    shares.push_back(std::format("about {} % of its probes to {}", percent, model::peer_text(view, *other)));
  }
  if (names.empty()) return std::nullopt;
  return Suspicion{
      identified(
          {.kind = ObjectKind::node,
           .name = node.name,
           .object_id = node.id.text,
           .cause = CauseKind::packet_loss,
           .summary = std::format("node {} loses packets to {} in the cluster network", node.name,
                                  join(names, ", ")),
           .detail =
               std::format("{} gets no answer to {}", model::peer_text(view, node), join(shares, ", and ")),
           .remedy =
               "Check the load and the network between them; `mtr` to the other's address shows where "
               "packets are lost. A node on all lossy links is the likely cause: nomad network status"}),
      leads ? Duration{} : kOneSidedWait};
}

std::vector<std::string> unreachable_pairs(const model::StateView& view, const model::Job& job) {
  std::set<NodeId> own;
  for (const auto& alloc : view.pick_of(key(job), model::is_live)) {
    const auto* group = alloc->job ? alloc->job->group(alloc->task_group) : nullptr;
    if (group != nullptr && !group->networks.empty() &&
        group->networks.front().mode == model::NetworkMode::cluster)
      own.insert(alloc->node_id);
  }
  std::vector<std::string> out;
  if (own.empty()) return out;
  std::set<std::pair<NodeId, NodeId>> told;
  view.each_node([&](const model::NodePtr& node) {
    const auto add = [&](const model::Node& other, const char* fault) {
      if ((own.contains(node->id) || own.contains(other.id)) && out.size() < limits::kHealthCausesMax &&
          told.emplace(std::min(node->id, other.id), std::max(node->id, other.id)).second)
        out.push_back(std::format("in the cluster network, node {} {} node {}", model::peer_text(view, *node),
                                  fault, model::peer_text(view, other)));
    };
    for (const auto& other : model::unreachable_from(view, *node)) add(*other, "cannot reach");
    for (const auto& lossy : model::lossy_peers_of(view, *node)) add(*lossy.node, "loses packets to");
  });
  return out;
}

}  // namespace core::health
