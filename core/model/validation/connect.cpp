// SPDX-License-Identifier: MPL-2.0
// Rules for the `connect` block of a service.
#include <algorithm>
#include <set>

#include "core/base/text/integer.h"
#include "core/model/job/connect/connect.h"
#include "core/model/job/service.h"
#include "core/model/job/validation.h"

namespace core::model {
namespace {

void check_mesh_network(const Service& service, const TaskGroup& group, Faults& faults) {
  const auto mode = group.networks.empty() || group.networks.front().mode.empty()
                        ? std::string("host")
                        : group.networks.front().mode;
  if (mode != NetworkMode::bridge && !mode.text().starts_with("cni/"))
    faults.add("the proxy of service " + quoted(service.name) +
               " (connect) needs the group to have a network with mode = \"bridge\", not " + quoted(mode));
}

void check_ingress(const IngressGateway& ingress, Faults& faults) {
  if (ingress.listeners.empty()) faults.add("Consul Ingress Gateway requires at least one listener");
  for (const auto& listener : ingress.listeners) {
    if (listener.port < 1 || listener.port > kPortMax)
      faults.add("Consul Ingress Listener requires valid Port");
    if (listener.services.empty()) faults.add("Consul Ingress Listener requires one or more services");
    for (const auto& service : listener.services)
      if (text_member(service, "Name").empty()) faults.add("Consul Ingress Service requires a name");
  }
}

void check_gateway(const Service& service, const Gateway& gateway, const TaskGroup& group, Faults& faults) {
  if (gateway.ingress.has_value() + gateway.terminating.has_value() + gateway.mesh.given() != 1)
    return faults.add("the gateway of service " + quoted(service.name) +
                      " must have one of ingress, terminating and mesh");
  if (group.networks.size() != 1 || group.networks.front().mode == NetworkMode::none)
    faults.add("the gateway of service " + quoted(service.name) +
               " needs the group to have one network, of mode bridge, host or cni/<name>");
  if (gateway.ingress) check_ingress(*gateway.ingress, faults);
  if (gateway.mesh.given() && service.port_label.empty())
    faults.add("service.port must be set for mesh gateway service");
  if (!gateway.terminating) return;
  if (gateway.terminating->services.empty())
    faults.add("Consul Terminating Gateway requires at least one service");
  for (const auto& linked : gateway.terminating->services)
    if (text_member(linked, "Name").empty()) faults.add("Consul Linked Service requires Name");
}

// Consul's CNI plugin gives these values to iptables, as root.
void check_transparent(const TransparentProxy& proxy, const TaskGroup& group, Faults& faults) {
  auto uids = proxy.exclude_uids;
  if (!proxy.uid.empty()) uids.push_back(proxy.uid);
  for (const auto& uid : uids)
    if (!parse_integer<std::uint32_t>(uid))
      faults.add("transparent_proxy: the user id " + quoted(uid) + " is not a number");
  for (const auto& cidr : proxy.exclude_outbound_cidrs)
    if (cidr.find('/') == cidr.npos || cidr.find_first_not_of("0123456789abcdefABCDEF.:/") != cidr.npos)
      faults.add("transparent_proxy: " + quoted(cidr) + " is not a CIDR block");
  if (proxy.outbound_port < 0 || proxy.outbound_port > kPortMax)
    faults.add("transparent_proxy: outbound_port is not a port");
  for (const auto& label : proxy.exclude_inbound_ports) {
    const auto has = [&](const std::vector<Port>& ports) {
      return std::ranges::find(ports, label, &Port::label) != ports.end();
    };
    const bool known = !group.networks.empty() && (has(group.networks.front().reserved_ports) ||
                                                   has(group.networks.front().dynamic_ports));
    if (!known && !parse_integer<std::uint16_t>(label))
      faults.add("transparent_proxy: the group has no port " + quoted(label));
  }
  const auto is_transparent = [](const Service& service) {
    const auto sidecar = sidecar_of(service);
    return sidecar && sidecar->proxy.transparent;
  };
  if (std::ranges::count_if(group.services, is_transparent) > 1)
    faults.add("only one service of a group can have a transparent_proxy");
}

void check_upstreams(const std::vector<Upstream>& upstreams, Faults& faults) {
  std::set<std::pair<std::string, std::int64_t>> taken;
  for (const auto& upstream : upstreams) {
    if (upstream.name.empty())
      faults.add("an upstream has no destination_name");
    else if (upstream.bind_port < 1 || upstream.bind_port > kPortMax)
      faults.add("upstream " + quoted(upstream.name) + " must have a local_bind_port between 1 and " +
                 std::to_string(kPortMax));
    else if (!taken.emplace(upstream.bind_address, upstream.bind_port).second)
      faults.add("upstream " + quoted(upstream.name) + " has the local_bind_port " +
                 std::to_string(upstream.bind_port) + " of another upstream");
  }
}

}  // namespace

void check_connect(const Service& service, const TaskGroup& group, const std::string& task, Faults& faults) {
  const auto connect = connect_of(service);
  if (!connect.ok()) return faults.add("connect: " + connect.error().detail);
  if (!*connect) return;
  const auto& asked = **connect;
  if (!task.empty())
    return faults.add("service " + quoted(service.name) +
                      " has a connect block, which only services of a group may have");
  if (service.provider == kNative)
    return faults.add("service " + quoted(service.name) +
                      " has a connect block, which needs provider \"consul\"");
  if (asked.gateway) {
    if (asked.native || asked.sidecar)
      faults.add("service " + quoted(service.name) +
                 " is a gateway, so it cannot be native or have a sidecar_service");
    return check_gateway(service, *asked.gateway, group, faults);
  }
  if (asked.native) {
    if (asked.sidecar)
      faults.add("service " + quoted(service.name) +
                 " cannot be both Connect native and have a sidecar_service");
    if (service.task_name.empty() && own_tasks(group) > 1)
      faults.add("service " + quoted(service.name) + " is Connect native and must set task");
    return;
  }
  if (!asked.sidecar)
    return faults.add("connect of service " + quoted(service.name) + " must have a sidecar_service");
  if (const auto& transparent = asked.sidecar->proxy.transparent)
    check_transparent(*transparent, group, faults);
  check_mesh_network(service, group, faults);
  check_upstreams(asked.sidecar->proxy.upstreams, faults);
}

}  // namespace core::model
