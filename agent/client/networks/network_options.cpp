// SPDX-License-Identifier: MPL-2.0
#include "agent/client/networks/network_options.h"

#include "net/uv/address.h"
#include "net/uv/addresses/interfaces.h"

namespace agent::client {
namespace {

std::vector<PortMapping> agent_ports(const config::Config& config) {
  std::vector<PortMapping> out;
  const auto add = [&](const std::string& address, std::int64_t port, bool udp) {
    auto ip = address.empty() ? config.bind_addr : address;
    if (!net::uv::is_ip(ip) || net::uv::is_wildcard(ip) || ip.find('%') != std::string::npos) ip.clear();
    if (port <= 0) return;
    out.push_back({port, port, "tcp", ip});
    if (udp) out.push_back({port, port, "udp", ip});
  };
  add(config.addresses.http, config.ports.http, false);
  if (config.server.enabled) {
    add(config.addresses.rpc, config.ports.rpc, false);
    add(config.addresses.serf, config.ports.serf, true);
  }
  if (config.dns.enabled) add(config.dns.address, config.dns.port, true);
  return out;
}

}  // namespace

NetworkOptions network_options(const config::Config& config) {
  const auto& client = config.client;
  NetworkOptions options;
  if (!client.cni_path.empty()) options.plugins.insert(options.plugins.begin(), client.cni_path);
  if (!client.cni_config_dir.empty()) options.lists = client.cni_config_dir;
  if (!client.bridge_network_name.empty()) options.bridge.name = client.bridge_network_name;
  if (!client.bridge_network_subnet.empty()) options.bridge.subnet = client.bridge_network_subnet;
  options.bridge.subnet_ipv6 = client.bridge_network_subnet_ipv6;
  options.bridge.hairpin = client.bridge_network_hairpin_mode.value_or(false);
  options.bridge.direct_routing = client.bridge_network_direct_routing.value_or(false);
  options.every_address = client.bind_wildcard_default_host_network.value_or(false);
  options.records = client.state_dir + "/networks";
  options.cluster_leases = client.state_dir + "/cluster_addresses";
  options.own_ports = agent_ports(config);
  return options;
}

}  // namespace agent::client
