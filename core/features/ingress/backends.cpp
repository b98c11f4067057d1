// SPDX-License-Identifier: MPL-2.0
#include "core/features/ingress/backends.h"

#include <algorithm>

#include "core/base/text/integer.h"
#include "core/features/ingress/jobs.h"
#include "core/features/network/model/peer.h"

namespace core::ingress {
namespace {

bool is_ready(const model::Allocation& alloc, const std::string& service) {
  return alloc.client_status == model::ClientStatus::running &&
         (alloc.task_states.untroubled() || !model::has_unpassed_check(alloc.task_states.unpack(), service));
}

// A node is not trusted to register a well-formed address.
std::optional<std::string> host_and_port(const std::string& ip, std::int64_t port) {
  const bool v6 = ip.find(':') != ip.npos && ip.find_first_not_of("0123456789abcdefABCDEF:.") == ip.npos;
  if (port <= 0 || (!v6 && !model::ipv4_from_text(ip))) return std::nullopt;
  return (v6 ? "[" + ip + "]" : ip) + ":" + std::to_string(port);
}

template <class Visit>
void each_service_in(const model::TaskGroup& group, Visit visit) {
  for (const auto& service : group.services) visit(service);
  for (const auto& task : group.tasks)
    for (const auto& service : task.services) visit(service);
}

struct HeldPort {
  std::string ip;
  model::Port port;
};
std::vector<HeldPort> ports_held(const model::Allocation& alloc) {
  std::vector<HeldPort> out;
  const auto add = [&](const model::Resources& resources) {
    for (const auto& network : resources.networks)
      for (const auto* ports : {&network.reserved_ports, &network.dynamic_ports})
        for (const auto& port : *ports) out.push_back({network.ip, port});
  };
  add(*alloc.shared);
  for (const auto& [task, resources] : *alloc.task_resources) add(resources);
  return out;
}

// How the address of an instance was chosen, judged from all `service` blocks that may have registered it.
struct Addressing {
  bool named = false;    // the job sets `address` explicitly
  bool labelled = true;  // the port is a label of the allocation, not a number chosen by the job
  bool own = true;       // the address is the allocation's own, and so are all its ports
};
Addressing addressing_of(const Instance& instance, const model::TaskGroup& group) {
  using model::AddressMode;
  const bool in_cluster = !group.networks.empty() && group.networks.front().in_cluster();
  Addressing out;
  each_service_in(group, [&](const model::Service& service) {
    if (service.name != instance.service->service_name && service.name.find("${") == std::string::npos)
      return;
    out.named |= !service.address.empty();
    out.labelled &=
        !parse_integer<int>(service.port_label) && service.port_label.find("${") == std::string::npos;
    out.own &= service.address_mode.is(AddressMode::driver, AddressMode::alloc, AddressMode::alloc_ipv6) ||
               (in_cluster && service.address_mode != AddressMode::host);
  });
  return out;
}

}  // namespace

std::vector<Instance> instances_of(const model::StateView& view, const model::JobKey& job) {
  std::vector<Instance> out;
  for (const auto& alloc : view.pick_of(job, model::is_live))
    for (const auto& service : view.services_of(alloc->id))
      out.push_back({alloc, service, is_ready(*alloc, service->service_name)});
  std::stable_sort(out.begin(), out.end(), [](const Instance& a, const Instance& b) {
    return a.service->modify_index < b.service->modify_index;
  });
  return out;
}

// Instances of an earlier version count too, even if their port has another label.
bool is_instance_of(const Instance& instance, const model::TaskGroup& group, const model::Service& service) {
  if (instance.alloc->task_group != group.name || instance.service->service_name != service.name)
    return false;
  int namesakes = 0;
  each_service_in(group,
                  [&](const model::Service& other) { namesakes += other.name == service.name ? 1 : 0; });
  return namesakes == 1 || instance.service->id.ends_with("-" + service.name + "-" + service.port_label);
}

std::optional<std::string> address_of(const Instance& instance, std::int64_t port) {
  const auto& alloc = *instance.alloc;
  const auto& service = *instance.service;
  const auto* group = alloc.job ? alloc.job->group(alloc.task_group) : nullptr;
  if (group == nullptr) return std::nullopt;
  const auto addressing = addressing_of(instance, *group);
  if (port == 0) port = service.port;
  if (!addressing.named && (addressing.own || (addressing.labelled && port == service.port)))
    return host_and_port(service.address, port);
  for (const auto& held : ports_held(alloc))
    if ((held.port.value == port || held.port.to == port) &&
        (!addressing.named || held.ip == service.address))
      return host_and_port(service.address, held.port.value);
  return std::nullopt;
}

Proxies proxies_of(const model::StateView& view) {
  Proxies out;
  for (const auto& alloc : view.pick_of(job_key(kProxyJob), model::is_live)) {
    if (alloc->client_status == model::ClientStatus::unknown) continue;
    if (is_ready(*alloc, kProxyService))
      out.ready.push_back(alloc->node_id);
    else
      ++out.starting;
  }
  return out;
}

// lego listens on all addresses of its node. If the node is behind NAT, only its address in the cluster
// network is reachable.
std::vector<std::string> challenge_addresses(const model::StateView& view, const JobId& order) {
  std::vector<std::string> out;
  const auto is_connected = [&](const NodeId& id) {
    const auto node = view.node(id);
    return node && model::in_cluster_network(*node);
  };
  for (const auto& alloc : view.allocs_of(job_key(order.text))) {
    const auto held = ports_held(*alloc);
    if (alloc->terminal() || held.empty()) continue;
    const auto add = [&](const std::string& ip) {
      if (auto address = host_and_port(ip, held.front().port.value)) out.push_back(std::move(*address));
    };
    const auto proxies = proxies_of(view).ready;
    const auto peer = is_connected(alloc->node_id) ? model::find_peer(view, alloc->node_id) : std::nullopt;
    const auto subnet =
        peer && proxies != std::vector{alloc->node_id} ? model::Ipv4Range::parse(peer->subnet) : std::nullopt;
    if (subnet) add(model::ipv4_text(model::node_address(*subnet)));
    if (!subnet || !std::all_of(proxies.begin(), proxies.end(), is_connected)) add(held.front().ip);
  }
  return out;
}

}  // namespace core::ingress
