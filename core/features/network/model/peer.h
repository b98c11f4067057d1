// SPDX-License-Identifier: MPL-2.0
// A node in the cluster network. The node makes an offer in the attributes of its registration, which the
// servers accept only with the node's secret and its member's certificate. The leader turns the offer into a
// record of the kind `cluster`, and all nodes follow those records.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/id.h"
#include "core/features/network/model/cluster_network.h"

namespace core::model {

inline constexpr std::string_view kPeerRecords = "peer/";

// The attributes of an offer. They, and no other attributes, have this prefix.
inline constexpr std::string_view kPeerAttributes = "unique.network.cluster.";
inline constexpr std::string_view kPeerKeyAttribute = "unique.network.cluster.key";
inline constexpr std::string_view kPeerEndpointsAttribute = "unique.network.cluster.endpoints";
inline constexpr std::string_view kPeerSeenAttribute = "unique.network.cluster.seen";
inline constexpr std::string_view kPeerHostAttribute = "unique.network.cluster.host";
inline constexpr std::string_view kPeerMtuAttribute = "unique.network.cluster.mtu";
// The subnet that the node has; it gets that one again after a restore.
inline constexpr std::string_view kPeerSubnetAttribute = "unique.network.cluster.subnet";
// "kernel" or "wireguard-go"; missing without WireGuard.
inline constexpr std::string_view kPeerWireGuardAttribute = "unique.network.cluster.wireguard";
// Why the node runs no tunnels, or no groups of the network.
inline constexpr std::string_view kPeerFaultAttribute = "unique.network.cluster.fault";

struct NetworkPeer {
  static constexpr RecordPlace kPlace{.prefix = kPeerRecords};
  NodeId node;
  std::string name = {};
  std::string member = {};  // empty: the node has no member's certificate
  std::string key = {};     // the public half, in base64
  std::string subnet = {};
  std::vector<std::string> endpoints = {};  // "IP:PORT"; the advertised one is first
  std::string seen = {};                    // "IP:PORT" with the address of its NAT, as a server saw it
  std::string host = {};                    // equal for agents that share a network namespace
  std::int64_t mtu = 0;                     // of its device
  bool away = false;                        // it is down or has no tunnels, so no answer is expected
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &NetworkPeer::node);
    visit("Name", &NetworkPeer::name);
    visit("MemberID", &NetworkPeer::member);
    visit("PublicKey", &NetworkPeer::key);
    visit("Subnet", &NetworkPeer::subnet);
    visit("Endpoints", &NetworkPeer::endpoints);
    visit("Seen", &NetworkPeer::seen);
    visit("Host", &NetworkPeer::host);
    visit("MTU", &NetworkPeer::mtu);
    visit("Away", &NetworkPeer::away);
  }
  friend bool operator==(const NetworkPeer&, const NetworkPeer&) = default;
};

RecordKey peer_key(const NodeId& node);
Record to_record(const NetworkPeer& peer);
// Unset if the record is not a peer's.
std::optional<NetworkPeer> peer_in(const Record& record);
std::optional<NetworkPeer> find_peer(const StateView& view, const NodeId& node);
// Reads the node's offer from its attributes. `member` is left empty, and `subnet` is the subnet that the
// node asks for. Parts that are not well-formed are left out.
// Unset without a well-formed key.
std::optional<NetworkPeer> offer_of(const Node& node);

struct UdpEndpoint {
  std::string ip;
  std::uint16_t port = 0;
  // "192.0.2.1:4649" or "[2001:db8::1]:4649".
  static std::optional<UdpEndpoint> parse(std::string_view text);
  std::string text() const;
};

// The number of the first subnet to try for a node that has none. It follows from the node's id, so a subnet
// is rarely used again soon, and rarely given away while a restored state lacks its holder.
std::uint32_t first_subnet_choice(const Ipv4Range& range, const NodeId& node);

}  // namespace core::model
