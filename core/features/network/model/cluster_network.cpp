// SPDX-License-Identifier: MPL-2.0
#include "core/features/network/model/cluster_network.h"

#include <algorithm>
#include <format>

#include "core/base/assert.h"
#include "core/base/limits/cluster_network.h"
#include "core/features/network/model/peer.h"
#include "core/model/stored_record.h"
#include "core/model/view.h"

namespace core::model {
namespace {

// A range larger than /11 has as many subnets as a /11, but each is larger.
int subnet_prefix(const Ipv4Range& range) { return std::min(24, range.prefix + 13); }

// Only agents that are root have network modes.
bool can_offer(const Node& node) { return node.attributes.find("network.modes").has_value(); }

}  // namespace

ClusterNetwork ClusterNetwork::of(const StateView& view) {
  const auto stored = view.record(kNetworkRecord);
  if (!stored) return {};
  auto network = decode_record<ClusterNetwork>(*stored);
  return network.ok() ? std::move(*network) : ClusterNetwork{};
}

Record ClusterNetwork::record() const {
  return {.kind = kNetworkRecord.kind,
          .name = kNetworkRecord.name,
          .doc = {to_json(*this)},
          .create_index = {},
          .modify_index = {}};
}

std::optional<Ipv4Range> ClusterNetwork::active_range() const {
  if (!enabled) return std::nullopt;
  const auto checked = network_range(range);
  return checked.ok() ? std::optional(*checked) : std::nullopt;
}

Result<Ipv4Range> network_range(std::string_view text) {
  const auto range = Ipv4Range::parse(text);
  if (!range)
    return invalid(core::quoted(text) +
                   " is not an IPv4 range that begins with its first address, such as 10.64.0.0/12");
  if (range->prefix < limits::kNetworkPrefixMin || range->prefix > limits::kNetworkPrefixMax)
    return invalid(std::format("the range {} must have a size from /{} to /{}", range->text(),
                               limits::kNetworkPrefixMin, limits::kNetworkPrefixMax));
  for (const char* special : {"0.0.0.0/8", "127.0.0.0/8", "169.254.0.0/16", "224.0.0.0/3"})
    if (const auto other = Ipv4Range::parse(special); other && other->overlaps(*range))
      return invalid(std::format("the range {} overlaps {}, which is reserved", range->text(), special));
  return *range;
}

Ipv4Range service_range(const Ipv4Range& range) { return Ipv4Range::around(range.last(), range.prefix + 4); }

std::uint32_t subnet_count(const Ipv4Range& range) {
  return (1U << (subnet_prefix(range) - range.prefix)) / 16 * 15;
}

Ipv4Range subnet_at(const Ipv4Range& range, std::uint32_t number) {
  ASSERT(number < subnet_count(range));
  const auto prefix = subnet_prefix(range);
  return {range.first + (number << (32 - prefix)), prefix};
}

bool is_node_subnet(const Ipv4Range& range, const Ipv4Range& subnet) {
  return subnet.prefix == subnet_prefix(range) && range.contains(subnet) &&
         !service_range(range).overlaps(subnet);
}

std::string why_outside_network(const Node& node, const ClusterNetwork& network) {
  if (!network.enabled) return "the cluster network is off: `nomad network enable` switches it on";
  if (const auto fault = node.attributes.find(kPeerFaultAttribute)) return std::string(*fault);
  if (!node.attributes.find(kPeerKeyAttribute) && !can_offer(node)) return "its agent does not run as root";
  return "it has no subnet yet";
}

}  // namespace core::model
