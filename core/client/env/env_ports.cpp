// SPDX-License-Identifier: MPL-2.0
#include "core/client/env/env_ports.h"

#include "core/model/job/connect/connect.h"

namespace core::client {
namespace {

using Env = std::map<std::string, std::string>;

bool is_v6(const std::string& ip) { return ip.find(':') != std::string::npos; }

std::string address(const std::string& ip, std::int64_t port) {
  return (is_v6(ip) ? "[" + ip + "]" : ip) + ":" + std::to_string(port);
}

template <class Visit>
void each_port(const model::NetworkResource& network, Visit visit) {
  for (const auto& port : network.reserved_ports) visit(port);
  for (const auto& port : network.dynamic_ports) visit(port);
}

void add_own(const model::NetworkResource& network, Env& env) {
  each_port(network, [&](const model::Port& port) {
    const auto label = clean_name(port.label);
    const auto host = std::to_string(port.value);
    const auto inside = port.to > 0 ? std::to_string(port.to) : host;
    env["NOMAD_IP_" + label] = network.ip;
    env[(is_v6(network.ip) ? "NOMAD_IPv6_" : "NOMAD_IPv4_") + label] = network.ip;
    env["NOMAD_PORT_" + label] = inside;
    env["NOMAD_ADDR_" + label] = address(network.ip, port.value);
    env["NOMAD_HOST_PORT_" + label] = host;
    if (port.count > 0) env["NOMAD_PORTS_COUNT_" + label] = std::to_string(port.count);
    // The first release used the label as it is in the job file.
    env["NOMAD_PORT_" + port.label] = inside;
  });
}

// Nomad cleans the label in some of these names and not in others, so they are set in both spellings.
void add_group(const model::NetworkResource& network, const GroupAddress& group, Env& env) {
  add_own(network, env);
  each_port(network, [&](const model::Port& port) {
    const auto inside = port.to > 0 ? port.to : port.value;
    if (!network.publishes(port)) {
      const auto label = clean_name(port.label);
      env["NOMAD_IP_" + label] = env["NOMAD_IPv4_" + label] = group.ip;
      env["NOMAD_ADDR_" + label] = address(std::string(group.ip), inside);
      env.erase("NOMAD_IPv6_" + label);
      env.erase("NOMAD_HOST_PORT_" + label);
    }
    for (const auto& label : {clean_name(port.label), port.label}) {
      if (network.publishes(port)) {
        env["NOMAD_HOST_IP_" + label] = network.ip;
        env["NOMAD_HOST_ADDR_" + label] = address(network.ip, port.value);
      }
      env["NOMAD_ALLOC_PORT_" + label] = std::to_string(inside);
      if (group.ip.empty()) continue;
      env["NOMAD_ALLOC_INTERFACE_" + label] = group.interface;
      env["NOMAD_ALLOC_IP_" + label] = group.ip;
      env["NOMAD_ALLOC_ADDR_" + label] = address(std::string(group.ip), inside);
    }
  });
}

void add_sibling(const std::string& task, const model::NetworkResource& network, Env& env) {
  each_port(network, [&](const model::Port& port) {
    const auto name = clean_name(task) + "_" + clean_name(port.label);
    env["NOMAD_IP_" + name] = network.ip;
    env["NOMAD_PORT_" + name] = std::to_string(port.value);
    env["NOMAD_ADDR_" + name] = address(network.ip, port.value);
  });
}

}  // namespace

std::string clean_name(std::string_view name) {
  std::string out(name);
  for (auto& c : out) {
    const bool fine =
        (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_' || c == '.';
    if (!fine) c = '_';
  }
  return out;
}

void add_ports(const model::Allocation& alloc, const model::Task& task, const GroupAddress& group, Env& env) {
  for (const auto& [name, resources] : *alloc.task_resources)
    for (const auto& network : resources.networks) add_sibling(name, network, env);
  for (const auto& network : alloc.shared->networks) add_group(network, group, env);
  const auto own = alloc.task_resources->find(task.name);
  if (own == alloc.task_resources->end()) return;
  for (const auto& network : own->second.networks) add_own(network, env);
  if (!own->second.networks.empty()) env["NOMAD_IP"] = own->second.networks.front().ip;
}

void add_upstreams(const model::TaskGroup& group, Env& env) {
  for (const auto& service : group.services) {
    const auto sidecar = model::sidecar_of(service);
    if (!sidecar) continue;
    for (const auto& upstream : sidecar->proxy.upstreams) {
      const auto ip = upstream.bind_address.empty() ? std::string("127.0.0.1") : upstream.bind_address;
      for (const auto& name : {clean_name(upstream.name), upstream.name}) {
        env["NOMAD_UPSTREAM_IP_" + name] = ip;
        env["NOMAD_UPSTREAM_PORT_" + name] = std::to_string(upstream.bind_port);
        env["NOMAD_UPSTREAM_ADDR_" + name] = address(ip, upstream.bind_port);
      }
    }
  }
}

}  // namespace core::client
