// SPDX-License-Identifier: MPL-2.0
#include "agent/client/fingerprint/consul.h"

#include <map>
#include <string>

namespace agent::client {

bool fingerprint_consul(const std::optional<discovery::ConsulSelf>& consul, core::model::Node& node) {
  auto attributes = node.attributes.to_map();
  auto links = node.links.to_map();
  const auto set = [](std::map<std::string, std::string>& in, const char* key, const std::string& value) {
    in.erase(key);
    if (!value.empty()) in.emplace(key, value);
  };
  const auto self = consul.value_or(discovery::ConsulSelf{});
  set(attributes, "consul.server", !consul ? "" : self.server ? "true" : "false");
  set(attributes, "consul.version", self.version);
  set(attributes, "consul.revision", self.revision);
  set(attributes, "consul.datacenter", self.datacenter);
  set(attributes, "consul.segment", self.segment);
  set(attributes, "consul.connect", self.mesh ? "true" : "");
  set(attributes, "consul.grpc", self.grpc_port > 0 ? std::to_string(self.grpc_port) : "");
  set(attributes, "consul.envoy", self.envoy);
  // Groups in a network of their own cannot reach a loopback address.
  const auto dns_ip = self.dns_ip == "0.0.0.0"
                          ? std::string(node.attributes.find("unique.network.ip-address").value_or(""))
                          : self.dns_ip;
  set(attributes, "unique.consul.dns.addr", dns_ip.starts_with("127.") || dns_ip == "::1" ? "" : dns_ip);
  set(attributes, "consul.dns.port", self.dns_port > 0 ? std::to_string(self.dns_port) : "");
  set(attributes, "unique.consul.name", self.name);
  set(links, "consul", self.datacenter.empty() || self.name.empty() ? "" : self.datacenter + "." + self.name);
  const core::model::StringMap new_attributes(attributes), new_links(links);
  if (new_attributes == node.attributes && new_links == node.links) return false;
  node.attributes = new_attributes;
  node.links = new_links;
  return true;
}

}  // namespace agent::client
