// SPDX-License-Identifier: MPL-2.0
#include "agent/client/fingerprint/capacity.h"

#include "core/model/node/host_networks.h"

namespace agent::client {

void add_capacity_attributes(const config::Client& client, core::model::Node& node) {
  auto attributes = node.attributes.to_map();
  attributes["cpu.usablecompute"] = std::to_string(node.resources.cpu - node.reserved.cpu);
  attributes["cpu.reservablecores"] = std::to_string(node.cores.list().size());
  const core::model::PortRange ports{client.min_dynamic_port, client.max_dynamic_port};
  if (ports.first > 0 && ports != core::model::PortRange{})
    attributes[core::model::kDynamicPortsAttribute] =
        std::to_string(ports.first) + "-" + std::to_string(ports.last);
  node.attributes = core::model::StringMap(attributes);
}

}  // namespace agent::client
