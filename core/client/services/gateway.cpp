// SPDX-License-Identifier: MPL-2.0
#include "core/client/services/gateway.h"

#include "core/client/services/mesh.h"
#include "core/model/job/connect/connect.h"
#include "core/model/job/connect/gateway_addresses.h"

namespace core::client::services {
namespace {

using model::ConsulObject;

constexpr Duration kConnectTimeout = std::chrono::seconds(5);

template <class T>
json::Raw as_json(const T& value) {
  return {to_json(value)};
}

// Consul refuses members that it does not know, even empty ones.
std::vector<ConsulObject> without_empty_members(std::vector<ConsulObject> objects) {
  for (auto& object : objects)
    std::erase_if(
        object, [](const auto& member) { return !member.second.filled() || member.second.text == R"("")"; });
  return objects;
}

}  // namespace

Status add_gateway(const model::Service& service, const model::Gateway& gateway, const Source& from,
                   Instance& out) {
  const auto& networks = from.alloc.shared->networks;
  auto proxy =
      networks.empty() || networks.front().is_host() ? gateway.proxy : model::with_default_addresses(gateway);
  for (auto& [name, at] : proxy.bind_addresses) {
    at.address = from.replace(at.address);
    if (at.port != model::kPortOfService) continue;
    TRY(const auto port,
        group_port(from, name == "lan" ? model::lan_port(service) : from.replace(service.port_label)));
    at.port = port.inside;
  }
  auto config = proxy.config;
  if (!proxy.bind_addresses.empty())
    config.emplace("envoy_gateway_bind_addresses", as_json(proxy.bind_addresses));
  if (proxy.no_default_bind) config.emplace("envoy_gateway_no_default_bind", as_json(true));
  if (proxy.bind_tagged_addresses) config.emplace("envoy_gateway_bind_tagged_addresses", as_json(true));
  if (!proxy.dns_discovery_type.empty())
    config.emplace("envoy_dns_discovery_type", as_json(proxy.dns_discovery_type));
  const std::int64_t timeout_ms =
      proxy.connect_timeout.value_or(kConnectTimeout) / std::chrono::milliseconds(1);
  config.emplace("connect_timeout_ms", as_json(timeout_ms));
  out.kind = gateway.kind() + "-gateway";
  out.proxy = as_json(ConsulObject{{"Config", as_json(with_texts_replaced(std::move(config), from))}});
  return ok_status();
}

json::Raw config_entry(const std::string& name, const model::Gateway& gateway) {
  ConsulObject entry{{"Kind", as_json(gateway.kind() + "-gateway")}, {"Name", as_json(name)}};
  if (gateway.terminating) {
    entry["Services"] = as_json(without_empty_members(gateway.terminating->services));
    return as_json(entry);
  }
  if (!gateway.ingress) return {};
  auto listeners = gateway.ingress->listeners;
  for (auto& listener : listeners) {
    if (listener.protocol.empty()) listener.protocol = "tcp";
    listener.services = without_empty_members(std::move(listener.services));
  }
  entry["Listeners"] = as_json(listeners);
  if (const auto tls = from_json<ConsulObject>(gateway.ingress->tls.text); tls.ok() && !tls->empty())
    entry["TLS"] = as_json(without_empty_members({*tls}).front());
  return as_json(entry);
}

}  // namespace core::client::services
