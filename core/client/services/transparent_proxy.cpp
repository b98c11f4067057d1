// SPDX-License-Identifier: MPL-2.0
#include "core/client/services/transparent_proxy.h"

#include <set>

#include "core/base/text/integer.h"
#include "core/client/services/mesh.h"
#include "core/client/task_life.h"
#include "core/model/job/connect/connect.h"

namespace core::client::services {
namespace {

constexpr std::string_view kEnvoyUid = "101";  // in Envoy's official image
constexpr std::uint16_t kOutboundPort = 15001;

std::int64_t range_size(const model::Resources& shared, const std::string& label) {
  for (const auto& network : shared.networks)
    for (const auto* ports : {&network.reserved_ports, &network.dynamic_ports})
      for (const auto& port : *ports)
        if (port.label == label) return port.size();
  return 1;
}

// Static ports and exposed paths are meant to be reached without the mesh.
std::vector<std::string> ports_outside_mesh(const model::Service& service, const model::MeshProxy& proxy,
                                            const Source& from) {
  auto labels = proxy.transparent->exclude_inbound_ports;
  for (const auto& network : from.alloc.shared->networks)
    for (const auto& port : network.reserved_ports) labels.push_back(port.label);
  for (const auto& path : exposed(service, proxy)) labels.push_back(path.listener);
  std::set<std::string> out;
  for (const auto& label : labels) {
    const auto port = group_port(from, label);
    if (!port.ok()) continue;
    const auto more = range_size(*from.alloc.shared, label) - 1;  // iptables writes a range as FIRST:LAST
    out.insert(std::to_string(port->inside) + (more > 0 ? ":" + std::to_string(port->inside + more) : ""));
  }
  return {out.begin(), out.end()};
}

TrafficRedirect redirect_of(const model::Service& service, const model::SidecarService& sidecar,
                            const Source& from, const model::Node& node) {
  const auto& asked = *sidecar.proxy.transparent;
  const auto port_in = [](const model::StringMap& values, const char* name) {
    return parse_integer<std::uint16_t>(values.find(name).value_or(""));
  };
  TrafficRedirect out;
  out.proxy_uid = asked.uid.empty()
                      ? node.meta.find("connect.transparent_proxy.default_uid").value_or(kEnvoyUid)
                      : asked.uid;
  out.outbound_port =
      asked.outbound_port != 0
          ? asked.outbound_port
          : port_in(node.meta, "connect.transparent_proxy.default_outbound_port").value_or(kOutboundPort);
  if (const auto port = group_port(from, model::proxy_port(service, sidecar)); port.ok())
    out.inbound_port = port->inside;
  out.exclude_inbound_ports = ports_outside_mesh(service, sidecar.proxy, from);
  for (const auto port : asked.exclude_outbound_ports)
    out.exclude_outbound_ports.push_back(std::to_string(port));
  out.exclude_outbound_cidrs = asked.exclude_outbound_cidrs;
  out.exclude_uids = asked.exclude_uids;
  const auto dns_ip = node.attributes.find("unique.consul.dns.addr");
  const auto dns_port = port_in(node.attributes, "consul.dns.port");
  if (asked.no_dns || !dns_ip || !dns_port) return out;
  out.dns_ip = *dns_ip;
  out.dns_port = *dns_port;
  return out;
}

}  // namespace

std::optional<TrafficRedirect> traffic_redirect(const model::Allocation& alloc, const model::Node& node) {
  const auto* group = group_of(alloc);
  if (group == nullptr) return std::nullopt;
  for (const auto& service : group->services)
    if (const auto sidecar = model::sidecar_of(service); sidecar && sidecar->proxy.transparent)
      return redirect_of(service, *sidecar, {.alloc = alloc, .task = {}, .replace = {}, .places = {}}, node);
  return std::nullopt;
}

}  // namespace core::client::services
