// SPDX-License-Identifier: MPL-2.0
#include "agent/client/fingerprint/node_ports.h"

#include "agent/config/lists.h"
#include "core/model/node/host_networks.h"

namespace agent::client {

void reserve_ports(const config::Client& client, core::model::Node& node) {
  node.reserved.networks.clear();
  const auto reserve = [&](const std::string& ports,
                           const std::string& ip) {  // empty: on every address
    core::model::NetworkResource reserved;
    reserved.ip = ip;
    const auto spans = config::parse_ports(ports);
    ASSERT(spans.ok());
    for (const auto& [first, last] : *spans)
      reserved.reserved_ports.push_back({.label = "", .value = first, .to = last});
    if (!reserved.reserved_ports.empty()) node.reserved.networks.push_back(std::move(reserved));
  };
  reserve(client.reserved.reserved_ports, "");
  const auto found = core::model::host_networks(node);
  for (const auto& network : client.host_networks) {
    const auto at = found.find(network.name);
    reserve(network.reserved_ports, at == found.end() ? "" : at->second);
  }
}

}  // namespace agent::client
