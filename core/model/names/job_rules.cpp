// SPDX-License-Identifier: MPL-2.0
#include "core/model/names/job_rules.h"

#include <algorithm>
#include <format>
#include <set>

#include "core/base/limits/cluster_names.h"
#include "core/base/text/ascii.h"
#include "core/model/job/containers.h"
#include "core/model/network/ipv4.h"

namespace core::model {
namespace {

constexpr std::string_view kNameCharacters = "abcdefghijklmnopqrstuvwxyz0123456789-_";
constexpr std::size_t kDnsLabelBytes = 63;

void refuse_cluster_keys(const NetworkResource& network, Faults& faults) {
  const auto refuse = [&](bool used, const std::string& what) {
    if (used) faults.add(what + " needs mode = \"cluster\" in the group's network block");
  };
  refuse(!network.allow.empty(), "network allow");
  refuse(!network.segments.empty(), "network segment");
  for (const auto* ports : {&network.reserved_ports, &network.dynamic_ports})
    for (const auto& port : *ports) {
      refuse(port.publish, "publish of port " + quoted(port.label));
      refuse(!port.host_ip.empty(), "host_ip of port " + quoted(port.label));
    }
}

void check_allow_blocks(const std::vector<Allow>& blocks, Faults& faults) {
  if (blocks.size() > limits::kAllowBlocksMax)
    return faults.add(std::format("a network can have at most {} allow blocks", limits::kAllowBlocksMax));
  for (const auto& allow : blocks) {
    if (allow == Allow{}) faults.add("an allow block needs one of namespace, job, group and ports");
    if (allow.ns == "*" && !(allow.job.empty() && allow.group.empty()))
      faults.add("an allow block for all namespaces cannot name a job or a group");
    else if (!allow.ns.empty() && !allow.group.empty() && allow.job.empty())
      faults.add("an allow block with a namespace and the group " + quoted(allow.group) + " needs a job");
    for (const auto* name : {&allow.ns, &allow.job, &allow.group})
      if ((name->find('*') != std::string::npos && (name != &allow.ns || allow.ns != "*")) ||
          name->find("${") != std::string::npos)
        faults.add("allow: " + quoted(*name) + " must be a plain name; only namespace can be \"*\"");
    if (allow.ports.size() > limits::kAllowPortsMax)
      faults.add(std::format("an allow block can have at most {} ports", limits::kAllowPortsMax));
    for (const auto port : allow.ports)
      if (port < 1 || port > kPortMax)
        faults.add(std::format("allow: port {} is not between 1 and {}", port, kPortMax));
  }
}

void check_segments(const std::vector<Segment>& segments, Faults& faults) {
  if (segments.size() > limits::kSegmentsMax)
    return faults.add(std::format("a network can have at most {} segments", limits::kSegmentsMax));
  std::set<std::pair<std::string, bool>> seen;
  for (const auto& segment : segments) {
    if (segment.name.empty() || segment.name.size() > limits::kAliasBytesMax)
      faults.add(std::format("the name of a segment must have 1 to {} bytes", limits::kAliasBytesMax));
    if (!seen.emplace(segment.name, segment.shared).second)
      faults.add("segment " + quoted(segment.name) + " is named twice");
    if (segment.aliases.size() > limits::kAliasesMax)
      faults.add(
          std::format("segment {} can have at most {} aliases", quoted(segment.name), limits::kAliasesMax));
    for (const auto& alias : segment.aliases)
      if (!is_cluster_name(alias))
        faults.add("the alias " + quoted(alias) + " of segment " + quoted(segment.name) +
                   " must be a host name: letters, digits, '-', '_' and '.'");
  }
}

void check_cluster_port(const TaskGroup& group, const Port& port, Faults& faults) {
  const bool published = group.networks.front().publishes(port);
  const bool names_network = !port.host_network.empty() && port.host_network != "default";
  const auto name = "port " + quoted(port.label);
  if (!port.host_ip.empty() && !ipv4_from_text(port.host_ip))
    faults.add("host_ip " + quoted(port.host_ip) + " of " + name + " must be an IPv4 address");
  if (!port.host_ip.empty() && names_network)
    faults.add(name + " can have host_ip or host_network, not both");
  if (published) return;
  if (!port.host_ip.empty() || names_network)
    faults.add(name + " names an address of the node, but is not published: set static or publish = true");
  const auto check = [&](const std::vector<Service>& services) {
    for (const auto& service : services) {
      const bool on_host = std::ranges::any_of(service.checks, [&](const ServiceCheck& one) {
        return one.address_mode == AddressMode::host &&
               (one.port_label.empty() ? service.port_label : one.port_label) == port.label;
      });
      if (on_host || (service.address_mode == AddressMode::host && service.port_label == port.label))
        faults.add("service " + quoted(service.name) + " has address_mode \"host\", but " + name +
                   " is not published: set static or publish = true");
    }
  };
  check(group.services);
  for (const auto& task : group.tasks) check(task.services);
}

}  // namespace

bool is_cluster_name(std::string_view name) {
  const auto lower = ascii::lower(name);
  return !name.empty() && name.size() <= limits::kAliasBytesMax &&
         std::ranges::all_of(ascii::split(lower, '.'), [](std::string_view label) {
           return !label.empty() && label.size() <= kDnsLabelBytes &&
                  label.find_first_not_of(kNameCharacters) == std::string_view::npos;
         });
}

void check_cluster_mode(const TaskGroup& group, Faults& faults) {
  for (const auto& task : group.tasks)
    if (task.resources)
      for (const auto& network : task.resources->networks) {
        refuse_cluster_keys(network, faults);
        if (network.in_cluster()) faults.add("network mode \"cluster\" belongs in the group's network block");
      }
  for (const auto& network : group.networks)
    if (!network.in_cluster()) refuse_cluster_keys(network, faults);
  if (group.networks.empty() || !group.networks.front().in_cluster()) return;
  const auto& network = group.networks.front();
  check_allow_blocks(network.allow, faults);
  check_segments(network.segments, faults);
  for (const auto* ports : {&network.reserved_ports, &network.dynamic_ports})
    for (const auto& port : *ports) check_cluster_port(group, port, faults);
  for (const auto& task : group.tasks)
    if (const auto mode = task.config.find("network_mode");
        is_container_driver(task.driver) && mode != task.config.end() && mode->second.text != R"("")")
      faults.add("network_mode would take task " + quoted(task.name) +
                 " out of the cluster network: remove it, or give the task a group of its own");
}

std::vector<std::string> cluster_mode_warnings(const TaskGroup& group) {
  std::vector<std::string> out;
  if (group.networks.empty() || !group.networks.front().in_cluster()) return out;
  if (!is_cluster_name(group.name))
    out.emplace_back("other groups cannot find this group by its name, which is no host name");
  for (const auto& port : group.networks.front().dynamic_ports)
    if (port.to <= 0 && !port.publish)
      out.push_back("port " + quoted(port.label) +
                    " has another number in each instance; set `to`, so that others can connect by name");
  return out;
}

std::vector<std::string> allow_warnings(const TaskGroup& group, const Job& job) {
  std::vector<std::string> out;
  if (group.networks.empty()) return out;
  for (const auto& allow : group.networks.front().allow) {
    const bool own_job =
        (allow.ns.empty() || allow.ns == job.ns) && (allow.job.empty() || allow.job == job.id.text);
    if (allow.group.empty() || !own_job) continue;
    const auto* named = job.group(allow.group);
    const auto start = "allow admits nobody as group " + quoted(allow.group);
    if (named == nullptr)
      out.push_back(start + ": the job has no such group");
    else if (named->networks.empty() || !named->networks.front().in_cluster())
      out.push_back(start + ": that group's network mode is not \"cluster\"");
  }
  return out;
}

}  // namespace core::model
