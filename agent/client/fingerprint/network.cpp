// SPDX-License-Identifier: MPL-2.0
// The interface for tasks' ports, with its address and speed.
#include "agent/client/fingerprint/network.h"

#include <cstdlib>

#include "agent/client/posix.h"

namespace agent::client {
namespace {

constexpr std::int64_t kUnknownMbits = 1000;

std::int64_t speed_of(const FingerprintOptions& options, const std::string& name) {
  if (options.network_speed > 0) return options.network_speed;
  const auto text = posix::read_file(options.root + "/sys/class/net/" + name + "/speed");
  const auto mbits = text.ok() ? std::atoll(text->c_str()) : 0;
  return mbits > 0 ? mbits : kUnknownMbits;
}

}  // namespace

std::optional<net::uv::OwnAddress> own_network(const FingerprintOptions& options) {
  auto all = net::uv::interfaces();
  if (!options.network_interface.empty())
    std::erase_if(all, [&](const auto& interface) { return interface.name != options.network_interface; });
  for (auto interface : all) {
    std::erase_if(interface.addresses, [&](const auto& one) { return one.ip != options.service_address; });
    if (interface.addresses.empty()) continue;
    if (auto named = net::uv::best_address({interface}, net::uv::routes(options.root), true)) return named;
  }
  return net::uv::best_address(all, net::uv::routes(options.root), true);
}

void fingerprint_network(const FingerprintOptions& options, Fingerprint& out) {
  const auto chosen = own_network(options);
  if (!chosen) return;
  core::model::NetworkResource network;
  network.mode = core::model::NetworkMode::host;
  network.device = chosen->interface;
  network.ip = chosen->ip;
  network.cidr = chosen->ip + (chosen->ip.find(':') == std::string::npos ? "/32" : "/128");
  network.mbits = speed_of(options, chosen->interface);
  out.resources.networks = {network};
  out.attributes["unique.network.ip-address"] = chosen->ip;
  if (!options.service_address.empty()) out.attributes[kServiceAddressAttribute] = options.service_address;
}

bool renew_network(const FingerprintOptions& options, core::model::Node& node) {
  Fingerprint found;
  fingerprint_network(options, found);
  if (found.resources.networks.empty() || found.resources.networks == node.resources.networks) return false;
  node.resources.networks = std::move(found.resources.networks);
  auto attributes = node.attributes.to_map();
  for (const auto& [key, value] : found.attributes) attributes.insert_or_assign(key, value);
  node.attributes = core::model::StringMap(attributes);
  return true;
}

}  // namespace agent::client
