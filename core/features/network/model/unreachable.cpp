// SPDX-License-Identifier: MPL-2.0
#include "core/features/network/model/unreachable.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <set>

#include "core/base/limits.h"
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
      identified({.kind = ObjectKind::node,
                  .name = node.name,
                  .object_id = node.id.text,
                  .severity = used ? Severity::critical : Severity::warning,
                  .cause = CauseKind::unreachable,
                  .summary = fmt::format("node {} cannot reach {} in the cluster network", node.name,
                                         fmt::join(names, ", ")),
                  .detail = fmt::format("{} gets no WireGuard packets from {}", model::peer_text(view, node),
                                        fmt::join(places, ", ")),
                  .remedy =
                      "Allow that UDP port in the firewalls between them, also the provider's. If both are "
                      "behind NAT, forward the port to one of them."}),
      mutual ? Duration{} : kOneSidedWait};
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
    for (const auto& other : model::unreachable_from(view, *node))
      if ((own.contains(node->id) || own.contains(other->id)) && out.size() < limits::kHealthCausesMax &&
          told.emplace(std::min(node->id, other->id), std::max(node->id, other->id)).second)
        out.push_back(fmt::format("in the cluster network, node {} cannot reach node {}",
                                  model::peer_text(view, *node), model::peer_text(view, *other)));
  });
  return out;
}

}  // namespace core::health
