// SPDX-License-Identifier: MPL-2.0
#include "core/container/job_checks.h"

#include <set>

#include "core/base/text/ascii.h"
#include "core/container/build.h"

namespace core::container {
namespace {

bool has_variable(std::string_view text) { return text.find("${") != text.npos; }

std::set<std::string> labels_in(const Networks& networks) {
  std::set<std::string> out;
  for (const auto& network : networks)
    for (const auto* ports : {&network.reserved_ports, &network.dynamic_ports})
      for (const auto& port : *ports) out.insert(port.label);
  return out;
}

// Empty if all labels are known. Servers add the ports of the service mesh later.
std::string unknown_label(const Options& options, const model::TaskGroup& group, const model::Task& task) {
  if (!task.kind.empty()) return "";
  const auto of_group = labels_in(group.networks);
  const auto of_task = task.resources ? labels_in(task.resources->networks) : std::set<std::string>();
  for (const auto& label : options.ports)
    if (!of_group.contains(label) && !has_variable(label) && !label.starts_with("connect-"))
      return "\"ports\" names " + core::quoted(label) +
             ", which is not the label of a port in the group's network block";
  for (const auto& [label, inside] : options.port_map)
    if (!of_task.contains(label) && !has_variable(label))
      return "\"port_map\" names " + core::quoted(label) +
             (of_group.contains(label)
                  ? ", a port of the group: use \"ports\", and \"to\" in the port's block"
                  : ", which is not the label of a port in the task's resources");
  return "";
}

// Otherwise a node may not look at the labels.
bool publishes_ports(const Network& network, const model::TaskGroup& group) {
  if (network.mode.empty()) return std::ranges::all_of(group.networks, &model::NetworkResource::is_host);
  return network.kind == Network::Kind::own && !has_variable(network.mode);
}

// The entries of the task's directory that the agent fills.
std::set<std::string_view> filled_entries(const model::Task& task) {
  std::set<std::string_view> out{"alloc", "local", "secrets", "tmp"};
  const auto add = [&](std::string_view path) {
    for (const auto part : ascii::fields(path, "/"))
      if (part != ".") return void(out.insert(part));
  };
  for (const auto& wanted : task.templates) add(wanted.destination);
  for (const auto& artifact : task.artifacts) add(artifact.destination);
  return out;
}

bool has_bridge_address(std::string_view text) {
  const std::string_view address = kDockerBridgeAddress;
  const auto is_digit = [&](std::size_t at) {
    return at < text.size() && text[at] >= '0' && text[at] <= '9';
  };
  for (auto at = text.find(address); at != text.npos; at = text.find(address, at + 1))
    if (!is_digit(at + address.size())) return true;
  return false;
}

}  // namespace

Status check_port_labels(const Options& options, const model::TaskGroup& group, const model::Task& task) {
  const auto fault = publishes_ports(options.spec.network, group) ? unknown_label(options, group, task) : "";
  return fault.empty() ? ok_status() : invalid(fault);
}

Texts option_warnings(const Options& options, const model::TaskGroup& group, const model::Task& task) {
  Texts out;
  if (auto fault = unknown_label(options, group, task);
      !fault.empty() && !publishes_ports(options.spec.network, group))
    out.push_back(std::move(fault));
  const auto filled = filled_entries(task);
  for (const auto& mount : options.spec.mounts) {
    const auto& name = mount.source;
    if (mount.kind == Mount::Kind::bind && mount.short_form && name.find_first_not_of(".$") == 0 &&
        name.find('/') == std::string::npos && !filled.contains(name))
      out.push_back(
          "volumes: " + core::quoted(name) +
          " is a directory of the allocation, not a named volume, and its data does not outlive the "
          "allocation; to keep the data, use a volume block or a mount block of type \"volume\"");
  }
  return out;
}

bool names_docker_bridge(const model::TaskGroup& group, const model::Task& task) {
  return has_bridge_address(to_compact_json(task)) ||
         std::ranges::any_of(group.networks,
                             [](const auto& network) { return has_bridge_address(network.dns.text); });
}

std::string docker_bridge_warning(std::string_view nodes) {
  return kDockerBridgeAddress + (" is the address of Docker's bridge docker0, which " + std::string(nodes)) +
         "; ${attr.unique.network.ip-address} is the address of the node";
}

}  // namespace core::container
