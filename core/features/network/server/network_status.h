// SPDX-License-Identifier: MPL-2.0
// The state of the cluster network, as /v1/cluster/network shows it.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "core/features/network/model/peer.h"

namespace core::server {

struct NetworkNode : model::NetworkPeer {
  enum class State : std::uint8_t { ready, waiting, outside, down };
  State state = State::outside;
  std::string reason = {};  // why it is not ready, or has no tunnels
  std::string wireguard = {};
  std::vector<std::string> unreachable = {};        // names of nodes
  std::map<std::string, std::int64_t> losses = {};  // percent of the probes to a node, by its name
  template <class Visit>
  static void fields(Visit&& visit) {
    NetworkPeer::fields(visit);
    visit("State", &NetworkNode::state);
    visit("Reason", &NetworkNode::reason);
    visit("WireGuard", &NetworkNode::wireguard);
    visit("Unreachable", &NetworkNode::unreachable);
    visit("PacketLoss", &NetworkNode::losses, kLevel6, kOmittedIfUnused);
  }
};
constexpr std::array<std::string_view, 4> words(NetworkNode::State) {
  return {"ready", "waiting", "outside", "down"};
}

struct NetworkStatus {
  bool enabled = false;
  std::string range = {}, services = {};
  std::uint64_t subnets = 0;
  std::vector<NetworkNode> nodes = {};  // by name; none while the network is off
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Enabled", &NetworkStatus::enabled);
    visit("Range", &NetworkStatus::range);
    visit("ServiceRange", &NetworkStatus::services);
    visit("Subnets", &NetworkStatus::subnets);
    visit("Nodes", &NetworkStatus::nodes);
  }
};
NetworkStatus network_status(const model::StateView& view);

}  // namespace core::server
