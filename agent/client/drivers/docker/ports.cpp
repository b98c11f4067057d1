// SPDX-License-Identifier: MPL-2.0
#include <algorithm>

#include "agent/client/drivers/docker/container.h"

namespace agent::client::docker {
namespace {

template <class Visit>
void each_port(const std::vector<core::model::NetworkResource>& networks, Visit visit) {
  for (const auto& network : networks) {
    for (const auto& port : network.reserved_ports) visit(network, port);
    for (const auto& port : network.dynamic_ports) visit(network, port);
  }
}

}  // namespace

// With other modes the container uses the network of the host or of another container, so no ports are
// published.
bool has_own_network(const Options& options) {
  const auto& mode = options.network_mode;
  return mode != "host" && mode != "none" && !mode.starts_with("container:") && !mode.starts_with("ns:");
}

bool is_in_group_network(const TaskSpec& spec, const Options& options) {
  return options.network_mode.empty() && !spec.network.name_space.empty();
}

core::Result<std::vector<Published>> published_ports(const TaskSpec& spec, const Options& options) {
  std::vector<Published> out;
  const auto& shared = spec.alloc->shared->networks;
  for (const auto& label : options.ports) {
    const auto before = out.size();
    each_port(shared, [&](const auto& network, const auto& port) {
      if (port.label == label)
        out.push_back({port.label, network.ip, port.value, port.to > 0 ? port.to : port.value});
    });
    if (out.size() == before)
      return core::invalid("Port " + core::quoted(label) + " not found, check network block");
  }
  std::string unknown;
  for (const auto& [label, inside] : options.port_map) {
    bool known = false;
    each_port(spec.resources.networks, [&known, &label = label](const auto&, const auto& port) {
      known = known || port.label == label;
    });
    if (!known) unknown = label;
  }
  if (!unknown.empty())
    return core::invalid(shared.empty() ? "port_map: the task has no port " + core::quoted(unknown)
                                        : "'port_map' cannot map group network ports, use 'ports' instead");
  each_port(spec.resources.networks, [&](const auto& network, const auto& port) {
    const auto mapped = options.port_map.find(port.label);
    out.push_back({port.label, network.ip, port.value,
                   mapped != options.port_map.end() ? mapped->second
                   : port.to > 0                    ? port.to
                                                    : port.value});
  });
  return out;
}

}  // namespace agent::client::docker
