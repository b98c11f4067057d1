// SPDX-License-Identifier: MPL-2.0
// Nodes as the API shows them: resources in the old form (Resources, Reserved) and in the new one
// (NodeResources, ReservedResources).
#include <algorithm>
#include <charconv>

#include "core/base/json_members.h"
#include "core/base/text/integer.h"
#include "core/model/node/advertised.h"
#include "core/model/node/host_networks.h"
#include "core/model/node/last_drain.h"
#include "core/model/settings/cluster_level.h"

namespace core::model {
namespace {

std::int64_t number_of(std::optional<std::string_view> text) {
  std::int64_t number = 0;
  if (text) std::from_chars(text->data(), text->data() + text->size(), number);
  return number;
}

void write_one(json::Writer& w, const char* name, std::int64_t value) { JsonMembers(w).add(name, value); }

void write_address(json::Writer& w, const std::string& ip) {
  w.begin_array();
  if (!ip.empty())
    JsonMembers(w)
        .add("Family", std::string(ip.find(':') == std::string::npos ? "ipv4" : "ipv6"))
        .add("Alias", std::string("default"))
        .add("Address", ip)
        .add("ReservedPorts", std::string())
        .add("Gateway", std::string());
  w.end_array();
}

void write_node_networks(json::Writer& w, const std::vector<NetworkResource>& networks) {
  if (networks.empty()) return w.null();
  w.begin_array();
  for (const auto& network : networks) {
    JsonMembers members(w);
    members.add("Mode", network.mode.empty() ? std::string("host") : network.mode.text())
        .add("Device", network.device)
        .add("MacAddress", std::string())
        .add("Speed", network.mbits);
    write_address(members.under("Addresses"), network.ip);
  }
  w.end_array();
}

// Writes an attribute with its type: "15109 MiB" is a number with a unit, "true" a boolean, other values are
// strings.
void write_attribute(json::Writer& w, const std::string& value) {
  const auto space = value.find(' ');
  const auto number = parse_integer<std::int64_t>(std::string_view(value).substr(0, space));
  JsonMembers members(w);
  if (number && (space == std::string::npos || value.find(' ', space + 1) == std::string::npos))
    members.add("Int", *number)
        .add("Unit", space == std::string::npos ? std::string() : value.substr(space + 1));
  else if (value == "true" || value == "false")
    members.add("Bool", value == "true");
  else
    members.add("String", value);
}

void write_device(json::Writer& w, const Device& device) {
  JsonMembers members(w);
  members.add("ID", device.id)
      .add("Healthy", device.healthy)
      .add("HealthDescription", device.health_description);
  if (device.pci_bus_id.empty())
    members.null("Locality");
  else
    JsonMembers(members.under("Locality")).add("PciBusID", device.pci_bus_id);
}

void write_devices(json::Writer& w, const std::vector<DeviceGroup>& groups) {
  if (groups.empty()) return w.null();
  w.begin_array();
  for (const auto& group : groups) {
    JsonMembers members(w);
    members.add("Vendor", group.vendor).add("Type", group.type).add("Name", group.name);
    auto& list = members.under("Instances");
    list.begin_array();
    for (const auto& device : group.devices) write_device(list, device);
    list.end_array();
    JsonMembers attributes(members.under("Attributes"));
    for (const auto& [key, value] : group.attributes) write_attribute(attributes.under(key.c_str()), value);
  }
  w.end_array();
}

// The ports that are given to tasks; the same on all nodes.

// The machine as one socket with equal cores.
void write_processors(json::Writer& w, const Node& node) {
  JsonMembers processors(w);
  JsonMembers topology(processors.under("Topology"));
  topology.add("Nodes", std::vector<std::int64_t>{0}).null("Distances");
  auto& list = topology.under("Cores");
  list.begin_array();
  const auto cores = number_of(node.attributes.find("cpu.numcores"));
  for (std::int64_t id = 0; id < cores; ++id)
    JsonMembers(list)
        .add("SocketID", 0)
        .add("NodeID", 0)
        .add("ID", id)
        .add("Grade", true)
        .add("Disable", false)
        .add("BaseSpeed", core_mhz(node))
        .add("MaxSpeed", 0)
        .add("GuessSpeed", 0);
  list.end_array();
  topology.add("OverrideTotalCompute", 0).add("OverrideWitholdCompute", 0);
}

void write_host_networks(json::Writer& w, const Node& node) {
  const auto networks = host_networks(node);
  if (networks.empty()) return w.null();
  JsonMembers all(w);
  for (const auto& [name, address] : networks)
    JsonMembers(all.under(name.c_str()))
        .add("Name", name)
        .add("CIDR", address + (address.find(':') == std::string::npos ? "/32" : "/128"))
        .add("Interface", std::string())
        .add("ReservedPorts", std::string());
}

void write_node_resources(json::Writer& w, const Node& node, bool with_processors) {
  JsonMembers members(w);
  const auto ports = dynamic_ports(node);
  members.add("MinDynamicPort", ports.first).add("MaxDynamicPort", ports.last);
  if (with_processors) write_processors(members.under("Processors"), node);
  {
    const auto cores = number_of(node.attributes.find("cpu.numcores"));
    JsonMembers cpu(members.under("Cpu"));
    cpu.add("CpuShares", node.resources.cpu)
        .add("TotalCpuCores", cores)
        .add("ReservableCpuCores", node.cores.list());
  }
  write_one(members.under("Memory"), "MemoryMB", node.resources.memory_mb);
  write_one(members.under("Disk"), "DiskMB", node.resources.disk_mb);
  members.add("Networks", node.resources.networks);
  write_node_networks(members.under("NodeNetworks"), node.resources.networks);
  write_devices(members.under("Devices"), node.devices);
}

// "22,80,8500-8600"; a reservation's `to` is the last port of a range.
std::string port_ranges(const std::vector<NetworkResource>& networks) {
  std::vector<std::pair<std::int64_t, std::int64_t>> spans;
  for (const auto& network : networks)
    for (const auto& port : network.reserved_ports)
      spans.emplace_back(port.value, std::max(port.value, port.to));
  std::sort(spans.begin(), spans.end());
  std::string out;
  for (std::size_t i = 0; i < spans.size();) {
    auto [first, last] = spans[i];
    for (++i; i < spans.size() && spans[i].first <= last + 1; ++i) last = std::max(last, spans[i].second);
    if (!out.empty()) out += ',';
    out += std::to_string(first);
    if (last > first) out += '-' + std::to_string(last);
  }
  return out;
}

void write_reserved_resources(json::Writer& w, const Node& node) {
  JsonMembers members(w);
  {
    JsonMembers cpu(members.under("Cpu"));
    cpu.add("CpuShares", node.reserved.cpu).null("ReservedCpuCores");
  }
  write_one(members.under("Memory"), "MemoryMB", node.reserved.memory_mb);
  write_one(members.under("Disk"), "DiskMB", node.reserved.disk_mb);
  JsonMembers(members.under("Networks")).add("ReservedHostPorts", port_ranges(node.reserved.networks));
}

// `with_status`: also the members that change between two registrations.
void write_identity(JsonMembers& members, const Node& node, bool with_status) {
  members.add("ID", node.id)
      .add("Datacenter", node.datacenter)
      .add("Name", node.name)
      .add("NodeClass", node.node_class)
      .add("NodePool", node.node_pool);
  if (with_status)
    members.add("Drain", node.drain.has_value() || is_in_drain_mode(node.events))
        .add("SchedulingEligibility", node.eligibility)
        .add("Status", node.status)
        .add("StatusDescription", node.status_description);
  members.add("Drivers", node.drivers).add("HostVolumes", node.host_volumes);
  if (!node.conditions.empty()) members.add("Conditions", node.conditions);
  if (with_status) members.add("LastDrain", last_drain(node.events));
  members.add("CreateIndex", node.create_index);
  if (with_status) members.add("ModifyIndex", node.modify_index);
}

std::string host_of(const std::string& address) { return address.substr(0, address.rfind(':')); }

std::string node_json(const Node& node, bool with_status) {
  json::Writer w;
  {
    JsonMembers members(w);
    write_identity(members, node, with_status);
    members.add("SecretID", std::string())
        .add("HTTPAddr", node.http_addr)
        .add("TLSEnabled", speaks_https(node))
        .add("Attributes", node.attributes)
        .add("Resources", node.resources)
        .add("Reserved", node.reserved)
        .add("ReservableCores", node.cores)
        .add("Devices", node.devices)
        .add("Links", node.links)
        .add("Meta", node.meta)
        .add("ComputedClass", node.computed_class);
    if (with_status)
      members.add("DrainStrategy", node.drain)
          .add("StatusUpdatedAt", node.status_updated_at.ns / 1'000'000'000)
          .add("Events", node.events);
    members.add("CSIControllerPlugins", node.csi_controllers).add("CSINodePlugins", node.csi_nodes);
    // What only Nomad's own clients have settings or uses for.
    members.add("CgroupParent", std::string("/nomad"))
        .add("NodeMaxAllocs", 0)
        .add("GCVolumesOnNodeGC", false)
        .add("LastMissedHeartbeatIndex", 0)
        .add("LastAllocUpdateIndex", 0)
        .add("IdentitySigningKeyID", std::string());
    write_host_networks(members.under("HostNetworks"), node);
    write_node_resources(members.under("NodeResources"), node, true);
    write_reserved_resources(members.under("ReservedResources"), node);
  }
  return w.take();
}

}  // namespace

std::string node_to_api(const Node& node, Shape shape) {
  auto text = node_json(node, true);
  return shape == Shape::current ? std::move(text) : to_v0_1_2(text).value();
}

std::string node_without_status(const Node& node) { return node_json(node, false); }

std::string node_stub_to_api(const Node& node, bool with_resources, bool with_os) {
  json::Writer w;
  {
    JsonMembers members(w);
    write_identity(members, node, true);
    members.add("Address", host_of(node.http_addr));
    members.add("Version", std::string(node.attributes.find("nomad.version").value_or("")));
    // The plain stub is stored, and must be the same on servers of all releases.
    if (with_resources || with_os) members.add("Release", node_release(node));
    if (with_resources) {
      write_node_resources(members.under("NodeResources"), node, false);
      write_reserved_resources(members.under("ReservedResources"), node);
    }
    if (with_os) {
      constexpr const char* kOs = "os.name";
      JsonMembers attributes(members.under("Attributes"));
      attributes.add(kOs, std::string(node.attributes.find(kOs).value_or("")));
    }
  }
  return w.take();
}

}  // namespace core::model
