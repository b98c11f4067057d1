// SPDX-License-Identifier: MPL-2.0
// Derives the Link for the rest of the client, and the Report for the servers.

#include <algorithm>
#include <format>

#include "core/base/assert.h"
#include "core/base/limits/cluster_network.h"
#include "core/base/text/join.h"
#include "core/features/network/client/mesh/tunnels.h"
#include "core/features/network/model/reach.h"

namespace core::client::mesh {
namespace {

std::optional<std::vector<model::Ipv4>> addresses_of_peers(const PeerList& list) {
  if (list.peers().empty()) return std::nullopt;
  std::set<model::Ipv4> out;
  const auto add = [&](const std::string& text) {
    if (const auto ip = model::ipv4_from_text(text.substr(0, text.rfind(':')))) out.insert(*ip);
  };
  for (const auto* peers : {&list.peers(), &list.lingering()})
    for (const auto& [node, peer] : *peers) {
      std::ranges::for_each(peer.endpoints, add);
      add(peer.seen);
    }
  return std::vector(out.begin(), out.end());
}

}  // namespace

bool Report::put_into(model::Node& node) const {
  auto all = node.attributes.to_map();
  std::erase_if(all, [](const auto& one) {
    return one.first == model::kClusterNetworkAttribute || one.first.starts_with(model::kPeerAttributes);
  });
  all.insert(attributes.begin(), attributes.end());
  const model::StringMap fresh(all);
  bool changed = !(std::exchange(node.attributes, fresh) == fresh);
  changed |= set_condition(node.conditions, model::ConditionKind::cluster_network, fault);
  changed |= set_condition(node.conditions, model::ConditionKind::unreachable, unreachable);
  return changed;
}

// An agent on a loopback address that is alone on its host offers no other address, which might change.
model::NetworkPeer Tunnels::own_offer() const {
  ASSERT(host_);
  model::NetworkPeer own{.node = self_.node};
  if (is_loopback(self_.advertised) && !has_remote_) return own;
  const auto addresses = own_addresses(*host_, self_.advertised);
  for (const auto& ip : addresses) own.endpoints.push_back(model::UdpEndpoint{ip, self_.port}.text());
  if (const auto& seen = list_.seen(); model::ipv4_from_text(seen) && !is_loopback(seen) &&
                                       std::ranges::find(addresses, seen) == addresses.end())
    own.seen = model::UdpEndpoint{seen, self_.port}.text();
  return own;
}

// Returns why the node cannot join the network, now or once it has a peer. Empty if it can.
std::string Tunnels::obstacle() const {
  ASSERT(host_ && list_.range());
  const auto range = *list_.range();
  if (const auto routes = model::check_routes(range, host_->routes); !routes.ok())
    return routes.error().detail;
  if (!list_.subnet() && list_.peers().size() >= model::subnet_count(range))
    return std::format("all {} subnets of the range {} are in use", model::subnet_count(range), range.text());
  if (host_->wireguard == WireGuard::missing) return kWireGuardMissing;
  return failure_.empty() ? "" : "WireGuard cannot be set up: " + failure_;
}

void Tunnels::publish() {
  link_ = {};
  report_ = {};
  const auto range = list_.range();
  if (!list_.known()) {
    link_ = {.state = Link::State::unknown,
             .why = "the node has no stored peers, and no server has answered yet"};
    // The servers take the subnet from a node that registers without a key.
    if (self_.was_member)
      report_.attributes = {{std::string(model::kPeerKeyAttribute), self_.key},
                            {std::string(model::kPeerHostAttribute), self_.host}};
  }
  if (!range) return;
  const auto subnet = list_.subnet();
  link_ = {.state = Link::State::waiting,
           .why = "the node has not joined the cluster network yet",
           .has_subnet = subnet.has_value(),
           .range = *range,
           .services = model::service_range(*range),
           .subnet = subnet.value_or(model::Ipv4Range{}),
           .device = self_.device,
           .mtu = tunnel_mtu(host_.value_or(Host{}), self_.advertised),
           .silent = silent_,
           .node_addresses = addresses_of_peers(list_)};
  if (!host_) {
    // Without its key in the registration, the node would be cut off.
    if (subnet)
      report_.attributes = {{std::string(model::kPeerKeyAttribute), self_.key},
                            {std::string(model::kPeerHostAttribute), self_.host},
                            {std::string(model::kPeerSubnetAttribute), subnet->text()}};
    return;
  }
  if ((needs_tunnels() || device_address_) && host_->wireguard != WireGuard::missing) link_.port = self_.port;

  const auto fault = obstacle();
  const bool clash = !model::check_routes(*range, host_->routes).ok();
  const bool connected = subnet && device_address_ == model::node_address(*subnet);
  const bool alone = !has_remote_ && !clash;
  if (subnet && (connected || alone)) {
    link_.state = Link::State::ready;
    link_.why.clear();
  } else if (!fault.empty() && !(alone && host_->wireguard == WireGuard::missing)) {
    link_.state = Link::State::failed;
    link_.why = fault;
  }

  const auto say = [&](std::string_view name, std::string value) {
    if (!value.empty()) report_.attributes.emplace(name, std::move(value));
  };
  const auto own = own_offer();
  say(model::kPeerKeyAttribute, self_.key);
  say(model::kPeerHostAttribute, self_.host);
  say(model::kPeerEndpointsAttribute, join(own.endpoints, ","));
  say(model::kPeerSeenAttribute, own.seen);
  say(model::kPeerMtuAttribute, std::to_string(link_.mtu));
  say(model::kPeerSubnetAttribute, subnet ? subnet->text() : "");
  if (host_->wireguard != WireGuard::missing)
    say(model::kPeerWireGuardAttribute, host_->wireguard == WireGuard::kernel ? "kernel" : "wireguard-go");
  say(model::kPeerLossesAttribute, model::losses_text(losses_));
  if (link_.state == Link::State::failed) say(model::kPeerFaultAttribute, fault);
  if (subnet && link_.state != Link::State::failed) say(model::kClusterNetworkAttribute, "true");

  if (link_.state == Link::State::failed || (!fault.empty() && !alone))
    report_.fault = {.kind = model::ConditionKind::cluster_network, .detail = fault};
  std::vector<std::string> ids;
  for (const auto& node : unreachable_)
    if (ids.size() < limits::kUnreachableNamedMax) ids.push_back(node.text);
  if (!ids.empty())
    report_.unreachable = {.kind = model::ConditionKind::unreachable,
                           .subject = join(ids, ","),
                           .detail = "it cannot reach some nodes of the cluster network"};
}

}  // namespace core::client::mesh
