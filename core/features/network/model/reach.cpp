// SPDX-License-Identifier: MPL-2.0
#include "core/features/network/model/reach.h"

#include <algorithm>
#include <format>

#include "core/base/limits/cluster_network.h"
#include "core/base/text/ascii.h"
#include "core/base/text/integer.h"
#include "core/model/view.h"

namespace core::model {
namespace {

std::vector<std::string_view> named_unreachable(const Node& node) {
  const auto* condition = find_condition(node.conditions, ConditionKind::unreachable);
  if (condition == nullptr) return {};
  auto ids = ascii::fields(condition->subject, ",");
  ids.resize(std::min(ids.size(), limits::kUnreachableNamedMax));
  return ids;
}

// Null unless it is another node that is up and in the network.
NodePtr present_peer(const StateView& view, const Node& of, std::string_view id) {
  auto other = view.node(NodeId{std::string(id)});
  const auto peer = other ? find_peer(view, other->id) : std::nullopt;
  return peer && !peer->away && !other->away() && other->id != of.id ? other : nullptr;
}

}  // namespace

std::vector<NodePtr> unreachable_from(const StateView& view, const Node& node) {
  std::vector<NodePtr> out;
  if (node.away()) return out;
  for (const auto id : named_unreachable(node))
    if (auto other = present_peer(view, node, id)) out.push_back(std::move(other));
  return out;
}

std::string losses_text(const std::map<NodeId, int>& percents) {
  std::string out;
  std::size_t named = 0;
  for (const auto& [node, percent] : percents)
    if (++named <= limits::kUnreachableNamedMax)
      out += std::format("{}{}={}", out.empty() ? "" : ",", node.text, percent);
  return out;
}

std::vector<LossyPeer> lossy_peers_of(const StateView& view, const Node& node) {
  std::vector<LossyPeer> out;
  if (node.away()) return out;
  for (const auto entry : ascii::fields(node.attributes.find(kPeerLossesAttribute).value_or(""), ",")) {
    const auto parts = ascii::split(entry, '=');
    const auto percent = parse_integer<std::uint8_t>(parts.back());
    if (auto other = present_peer(view, node, parts.front());
        other && percent && out.size() < limits::kUnreachableNamedMax)
      out.push_back({std::move(other), *percent});
  }
  return out;
}

bool names_unreachable(const Node& node, const NodeId& other) {
  const auto ids = named_unreachable(node);
  return std::ranges::find(ids, other.text) != ids.end();
}

std::string peer_text(const StateView& view, const Node& node) {
  const auto peer = find_peer(view, node.id);
  const auto first = peer && !peer->endpoints.empty() ? UdpEndpoint::parse(peer->endpoints[0]) : std::nullopt;
  if (!first) return node.name;
  const auto nat = UdpEndpoint::parse(peer->seen);
  return std::format("{} ({}{}, UDP port {})", node.name, first->ip, nat ? " behind " + nat->ip : "",
                     first->port);
}

bool runs_network_groups(const StateView& view, const NodeId& node) {
  return std::ranges::any_of(view.pick_on(node, is_live), [](const AllocPtr& alloc) {
    const auto* group = alloc->job ? alloc->job->group(alloc->task_group) : nullptr;
    return group != nullptr && !group->networks.empty() &&
           group->networks.front().mode == NetworkMode::cluster;
  });
}

}  // namespace core::model
