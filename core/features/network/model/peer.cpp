// SPDX-License-Identifier: MPL-2.0
#include "core/features/network/model/peer.h"

#include <arpa/inet.h>

#include <algorithm>
#include <array>

#include "core/base/assert.h"
#include "core/base/limits/cluster_network.h"
#include "core/base/text/ascii.h"
#include "core/base/text/integer.h"
#include "core/model/stored_record.h"
#include "core/model/view.h"

namespace core::model {

RecordKey peer_key(const NodeId& node) {
  return {RecordKind::cluster, std::string(kPeerRecords) + node.text};
}

Record to_record(const NetworkPeer& peer) {
  return {.kind = RecordKind::cluster,
          .name = peer_key(peer.node).name,
          .doc = {to_json(peer)},
          .create_index = {},
          .modify_index = {}};
}

std::optional<NetworkPeer> peer_in(const Record& record) {
  if (record.kind != RecordKind::cluster || !record.name.starts_with(kPeerRecords)) return std::nullopt;
  auto peer = decode_record<NetworkPeer>(record);
  return peer.ok() ? std::optional(std::move(*peer)) : std::nullopt;
}

std::optional<NetworkPeer> find_peer(const StateView& view, const NodeId& node) {
  const auto record = view.record(peer_key(node));
  return record ? peer_in(*record) : std::nullopt;
}

std::optional<NetworkPeer> offer_of(const Node& node) {
  const auto said = [&](std::string_view name) { return node.attributes.find(name).value_or(""); };
  const auto key = from_base64(said(kPeerKeyAttribute));
  // X25519 ignores the top bit, so with it one key would have two spellings.
  if (!key || key->size() != 32 || static_cast<unsigned char>(key->back()) > 127) return std::nullopt;
  NetworkPeer peer{.node = node.id, .name = node.name.substr(0, 128), .key = to_base64(*key)};
  if (const auto subnet = Ipv4Range::parse(said(kPeerSubnetAttribute))) peer.subnet = subnet->text();
  for (const auto text : ascii::fields(said(kPeerEndpointsAttribute), ","))
    if (const auto one = UdpEndpoint::parse(text); one && peer.endpoints.size() < limits::kPeerEndpointsMax)
      peer.endpoints.push_back(one->text());
  if (const auto seen = UdpEndpoint::parse(said(kPeerSeenAttribute))) peer.seen = seen->text();
  peer.host = said(kPeerHostAttribute).substr(0, 16);
  peer.mtu = parse_integer<std::uint16_t>(said(kPeerMtuAttribute)).value_or(0);
  peer.away = node.away() || !said(kPeerFaultAttribute).empty() || said(kPeerWireGuardAttribute).empty();
  return peer;
}

std::optional<UdpEndpoint> UdpEndpoint::parse(std::string_view text) {
  const auto colon = text.rfind(':');
  if (colon == std::string_view::npos) return std::nullopt;
  const auto port = parse_integer<std::uint16_t>(text.substr(colon + 1)).value_or(0);
  const auto host = text.substr(0, colon);
  if (port == 0) return std::nullopt;
  if (ipv4_from_text(host)) return UdpEndpoint{std::string(host), port};
  if (!host.starts_with('[') || !host.ends_with(']')) return std::nullopt;
  in6_addr address{};
  std::array<char, INET6_ADDRSTRLEN> usual{};
  if (::inet_pton(AF_INET6, std::string(host.substr(1, host.size() - 2)).c_str(), &address) != 1 ||
      ::inet_ntop(AF_INET6, &address, usual.data(), usual.size()) == nullptr)
    return std::nullopt;
  return UdpEndpoint{usual.data(), port};
}

std::string UdpEndpoint::text() const {
  return (ip.find(':') == std::string::npos ? ip : '[' + ip + ']') + ':' + std::to_string(port);
}

std::uint32_t first_subnet_choice(const Ipv4Range& range, const NodeId& node) {
  ASSERT(subnet_count(range) > 0);
  return static_cast<std::uint32_t>(checksum(node.text) % subnet_count(range));
}

}  // namespace core::model
