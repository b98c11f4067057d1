// SPDX-License-Identifier: MPL-2.0
#include "core/client/services/instance.h"

#include <algorithm>

#include "core/base/digests/digest.h"
#include "core/base/text/integer.h"
#include "core/client/services/gateway.h"
#include "core/client/services/mesh.h"
#include "core/model/cluster/stopping.h"
#include "core/model/network/modes.h"
#include "core/model/network/routed_ports.h"

namespace core::client::services {
namespace {

using model::Port;

struct Found {
  std::string ip;
  const Port* port = nullptr;
};

const Port* port_in(const model::NetworkResource& network, const std::string& label) {
  for (const auto* ports : {&network.reserved_ports, &network.dynamic_ports})
    for (const auto& port : *ports)
      if (port.label == label) return &port;
  return nullptr;
}

std::optional<Found> find_in(const std::vector<model::NetworkResource>& networks, const std::string& label) {
  for (const auto& network : networks)
    if (const auto* port = port_in(network, label)) return Found{network.ip, port};
  return std::nullopt;
}

// Searches the task's own ports first, then those of the group. A service of the group may use ports of any
// task.
std::optional<Found> find_port(const Source& from, const std::string& label) {
  const auto& tasks = *from.alloc.task_resources;
  if (const auto own = tasks.find(from.task); own != tasks.end())
    if (auto found = find_in(own->second.networks, label)) return found;
  if (auto found = find_in(from.alloc.shared->networks, label)) return found;
  if (!from.task.empty()) return std::nullopt;
  for (const auto& [name, resources] : tasks)
    if (auto found = find_in(resources.networks, label)) return found;
  return std::nullopt;
}

struct Place {
  std::string ip;
  std::uint16_t port = 0;
};

Result<std::uint16_t> number_of(const std::string& label) {
  const auto number = parse_integer<std::uint16_t>(label);
  if (!number || *number == 0) return invalid("the group and task define no port " + quoted(label));
  return *number;
}

std::uint16_t inside(const Port& port) {
  return static_cast<std::uint16_t>(port.to > 0 ? port.to : port.value);
}

// Without a label: only the address. A number is a port on the node that was not allocated.
Result<Place> on_host(const std::string& label, const Source& from) {
  if (label.empty()) return Place{from.places.node, 0};
  if (const auto found = find_port(from, label))
    return Place{found->ip, static_cast<std::uint16_t>(found->port->value)};
  TRY(const auto number, number_of(label));
  return Place{"", number};
}

Result<Place> on_task(const std::string& label, const Source& from) {
  const auto& own = from.places.task;
  if (!own) return invalid("address_mode \"driver\": the task has no address of its own");
  if (label.empty()) return Place{own->ip, 0};
  if (const auto mapped = own->ports.find(label); mapped != own->ports.end())
    return Place{own->ip, mapped->second};
  if (const auto found = find_port(from, label)) return Place{own->ip, inside(*found->port)};
  TRY(const auto number, number_of(label));
  return Place{own->ip, number};
}

Result<Place> on_group(const std::string& ip, const std::string& label, const Source& from) {
  if (ip.empty()) return invalid("address_mode \"alloc\": the group has no network of its own");
  if (label.empty()) return Place{ip, 0};
  if (const auto found = find_port(from, label)) return Place{ip, inside(*found->port)};
  TRY(const auto number, number_of(label));
  return Place{ip, number};
}

bool in_cluster_network(const Source& from) { return model::cluster_network_of(from.alloc) != nullptr; }

Result<Place> place(const Keyword<model::AddressMode>& mode, const std::string& label, const Source& from) {
  if (mode == model::AddressMode::driver) return on_task(label, from);
  if (in_cluster_network(from) && (mode.empty() || mode == model::AddressMode::automatic))
    return on_group(from.places.group, label, from);
  if (mode == model::AddressMode::alloc) return on_group(from.places.group, label, from);
  if (mode == model::AddressMode::alloc_ipv6) {
    if (from.places.group_ipv6.empty())
      return invalid("address_mode \"alloc_ipv6\": the group's network has no IPv6 address");
    return on_group(from.places.group_ipv6, label, from);
  }
  const bool own_first = mode != model::AddressMode::host && from.places.task && from.places.task->advertised;
  return own_first ? on_task(label, from) : on_host(label, from);
}

// Like place(), but uses the address in the job if there is one; the port is then that of the node.
Result<Place> place_of(const model::Service& service, const std::string& label, const Source& from) {
  TRY(auto out, place(service.address_mode, label, from));
  if (!service.address.empty()) out.ip = from.replace(service.address);
  return out;
}

std::vector<std::string> replaced(const std::vector<std::string>& texts, const Source& from) {
  std::vector<std::string> out;
  for (const auto& text : texts) out.push_back(from.replace(text));
  return out;
}

std::map<std::string, std::string> replaced(const std::map<std::string, std::string>& texts,
                                            const Source& from) {
  std::map<std::string, std::string> out;
  for (const auto& [key, value] : texts) out[from.replace(key)] = from.replace(value);
  return out;
}

model::ServiceCheck replaced(model::ServiceCheck check, const Source& from) {
  for (auto* text :
       {&check.name, &check.path, &check.command, &check.port_label, &check.body, &check.method,
        &check.protocol, &check.initial_status, &check.grpc_service, &check.tls_server_name, &check.notes})
    *text = from.replace(*text);
  check.args = replaced(check.args, from);
  return check;
}

// Without an address_mode, a check connects to the address that the job gives for the service, or else to the
// node.
Result<Place> target(const model::ServiceCheck& check, const model::Service& service,
                     const std::string& service_port, const Source& from) {
  const auto& label = check.port_label.empty() ? service_port : check.port_label;
  if (check.address_mode.empty() && !service.address.empty()) return place_of(service, label, from);
  const bool on_node = check.address_mode.empty() && !in_cluster_network(from);
  TRY(auto out, place(on_node ? model::AddressMode::host : check.address_mode, label, from));
  if (out.ip.empty()) out.ip = "127.0.0.1";
  return out;
}

// The task for a script check that names none; unambiguous only if the group has one task.
std::string only_task(const model::Allocation& alloc) {
  const auto* group = alloc.job == nullptr ? nullptr : alloc.job->group(alloc.task_group);
  return group != nullptr && group->tasks.size() == 1 ? group->tasks[0].name : "";
}

Result<Check> check_of(const model::ServiceCheck& asked, const model::Service& service, const Instance& of,
                       const std::string& service_port, const Source& from) {
  Check out{.id = {}, .as = replaced(asked, from), .host = {}, .port = 0, .headers = {}, .restart = {}};
  if (out.as.on_update.empty()) out.as.on_update = service.on_update;
  if (out.as.task_name.empty()) out.as.task_name = of.task.empty() ? service.task_name : of.task;
  if (out.as.type == model::CheckType::script) {
    if (out.as.task_name.empty()) out.as.task_name = only_task(from.alloc);
  } else {
    TRY(const auto at, target(out.as, service, service_port, from));
    if (at.port == 0) return invalid("check " + quoted(out.as.name) + " has no port");
    out.host = at.ip;
    out.port = at.port;
  }
  TRY(out.restart, model::check_restart(asked));
  TRY(const auto headers, model::check_headers(asked));
  for (const auto& [name, values] : headers) out.headers[from.replace(name)] = replaced(values, from);
  // check_restart does not affect the check itself, so it is not part of the id.
  auto spec = out.as;
  spec.check_restart = {};
  // Nor is a later member that is not used: under a new id, Consul would call the check critical again.
  auto text = to_json(spec);
  constexpr std::string_view kUnused = R"(,"FromImage":false)";
  if (const auto at = text.rfind(kUnused); at != text.npos) text.erase(at, kUnused.size());
  out.id =
      "_nomad-check-" + to_hex(digest({of.id, "\n", text, "\n", out.host, ":", std::to_string(out.port)}));
  return out;
}

// Where the proxies connect. On the node's address they take a number for one of the allocation's ports.
std::optional<Place> routed_place(const model::Service& service, const std::string& label,
                                  const Source& from) {
  const auto at = place_of(service, label, from);
  if (!at.ok() || at->port == 0) return std::nullopt;
  if (service.address.empty() && !at->ip.empty()) return *at;
  std::optional<Place> out;
  model::each_held_port(from.alloc, [&](const std::string& ip, const Port& port) {
    if (!out && (port.value == at->port || port.to == at->port) && (at->ip.empty() || at->ip == ip))
      out = Place{ip, static_cast<std::uint16_t>(port.value)};
  });
  return out;
}

std::optional<std::vector<Check>> port_checks_of(const model::Service& service, const Instance& of,
                                                 const Source& from) {
  const auto routed = model::routed_ports(service, from.canary);
  if (routed.labels.empty()) return std::nullopt;
  std::vector<Check> out;
  for (const auto& label : routed.labels) {
    const auto at = routed_place(service, from.replace(label), from);
    if (!at || std::ranges::find(of.checks, at->port, &Check::port) != of.checks.end()) continue;
    auto& check = out.emplace_back();
    check.id = "_nomad-check-" + to_hex(digest({of.id, "\n", at->ip, ":", std::to_string(at->port)}));
    check.as.name = model::kListensCheck;
    check.as.type = model::CheckType::tcp;
    check.as.task_name = of.task;
    check.as.on_update = service.on_update;
    check.as.interval = 2s;
    check.as.timeout = 5s;
    check.as.failures_before_critical = 3;
    check.host = at->ip;
    check.port = at->port;
    check.implied = true;
    check.once = routed.checked_once;
  }
  return out;
}

}  // namespace

std::string instance_id(const model::Service& service, const Source& from) {
  const auto owner = from.task.empty() ? "group-" + from.alloc.task_group : from.task;
  return "_nomad-task-" + from.alloc.id.text + "-" + owner + "-" + from.replace(service.name) + "-" +
         from.replace(service.port_label);
}

Result<Instance> instance(const model::Service& service, const Source& from) {
  const auto label = from.replace(service.port_label);
  TRY(const auto at, place_of(service, label, from));
  const bool canary_tags = from.canary && !service.canary_tags.empty();
  const bool canary_meta = from.canary && !service.canary_meta.empty();
  Instance out{.id = instance_id(service, from),
               .alloc = from.alloc.id,
               .task = from.task,
               .provider = service.provider,
               .name = from.replace(service.name),
               .address = at.ip,
               .port = at.port,
               .tags = replaced(canary_tags ? service.canary_tags : service.tags, from),
               .meta = replaced(canary_meta ? service.canary_meta : service.meta, from),
               .tagged_addresses = replaced(service.tagged_addresses, from),
               .weights = service.weights.value_or(model::ServiceWeights{}).in_effect(),
               .enable_tag_override = service.enable_tag_override,
               .checks = {}};
  if (!from.places.advertised.empty() && service.address.empty() &&
      (at.ip.empty() || at.ip == from.places.node))
    out.address = from.places.advertised;
  if (!service.ingress.empty()) out.meta[model::kIngressMeta] = "true";
  for (const auto& check : service.checks) {
    TRY(auto made, check_of(check, service, out, label, from));
    out.checks.push_back(std::move(made));
  }
  out.port_checks = port_checks_of(service, out, from);
  TRY(out.mesh, mesh_registration(service, out, from));
  if (const auto gateway = model::gateway_of(service)) TRY(add_gateway(service, *gateway, from, out));
  return out;
}

}  // namespace core::client::services
