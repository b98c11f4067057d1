// SPDX-License-Identifier: MPL-2.0
#include "core/model/node/host_networks.h"

#include <algorithm>

#include "core/base/text/integer.h"

namespace core::model {
namespace {

constexpr std::string_view kHostNetworkNames = "network.host_networks",
                           kHostNetworkAddress = "unique.network.host_network.";

template <class Visit>
void each_host_network(const Node& node, Visit visit) {
  for (auto rest = node.attributes.find(kHostNetworkNames).value_or(""); !rest.empty();) {
    const auto name = rest.substr(0, rest.find(','));
    rest.remove_prefix(std::min(rest.size(), name.size() + 1));
    visit(name);
  }
}

}  // namespace

HostNetworks host_networks(const Node& node) {
  HostNetworks out;
  each_host_network(node, [&](std::string_view name) {
    if (const auto ip = node.attributes.find(std::string(kHostNetworkAddress) + std::string(name)))
      out.emplace(name, *ip);
  });
  return out;
}

bool has_host_network(const Node& node, std::string_view name) {
  bool found = false;
  each_host_network(node, [&](std::string_view one) { found = found || one == name; });
  return found;
}

bool set_host_networks(const HostNetworks& networks, Node& node) {
  if (host_networks(node) == networks) return false;
  auto attributes = node.attributes.to_map();
  std::erase_if(attributes, [](const auto& item) {
    return item.first == kHostNetworkNames || item.first.starts_with(kHostNetworkAddress);
  });
  for (const auto& [name, ip] : networks) {
    auto& names = attributes[std::string(kHostNetworkNames)];
    names += (names.empty() ? "" : ",") + name;
    attributes[std::string(kHostNetworkAddress) + name] = ip;
  }
  node.attributes = StringMap(attributes);
  return true;
}

PortRange dynamic_ports(const Node& node, PortRange fallback) {
  const auto text = node.attributes.find(kDynamicPortsAttribute).value_or("");
  const auto dash = text.find('-');
  if (dash == text.npos) return fallback;
  const auto first = parse_integer<std::uint16_t>(text.substr(0, dash));
  const auto last = parse_integer<std::uint16_t>(text.substr(dash + 1));
  return first && last && *first > 0 && *first <= *last ? PortRange{*first, *last} : fallback;
}

}  // namespace core::model
