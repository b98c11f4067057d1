// SPDX-License-Identifier: MPL-2.0
// The cluster network: one IPv4 range for the tasks of all nodes.
//
// The last sixteenth of the range holds the addresses of services. The rest is cut into subnets of equal
// size, one for each node (peer.h). The first address after a subnet's own is the node's; the others are for
// tasks. The range does not change while the network is on.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "core/model/network/ipv4.h"
#include "core/model/network/modes.h"
#include "core/model/record.h"

namespace core::model {

class StateView;

inline constexpr std::string_view kNetworkRecordName = "network";
inline const RecordKey kNetworkRecord{RecordKind::cluster, std::string(kNetworkRecordName)};

struct ClusterNetwork {
  bool enabled = false;
  std::string range = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Enabled", &ClusterNetwork::enabled);
    visit("Range", &ClusterNetwork::range);
  }
  friend bool operator==(const ClusterNetwork&, const ClusterNetwork&) = default;

  // Off if there is no record.
  static ClusterNetwork of(const StateView& view);
  Record record() const;
  // Unset while the network is off.
  std::optional<Ipv4Range> active_range() const;
};

// Errc::invalid says why the text cannot be the network's range.
Result<Ipv4Range> network_range(std::string_view text);
Ipv4Range service_range(const Ipv4Range& range);
std::uint32_t subnet_count(const Ipv4Range& range);
// REQUIRES: number < subnet_count(range).
Ipv4Range subnet_at(const Ipv4Range& range, std::uint32_t number);
bool is_node_subnet(const Ipv4Range& range, const Ipv4Range& subnet);
inline Ipv4 node_address(const Ipv4Range& subnet) { return subnet.first + 1; }

// Why the node is not in the network, as a clause such as "WireGuard is missing: install the package
// wireguard-go".
std::string why_outside_network(const Node& node, const ClusterNetwork& network);

}  // namespace core::model
