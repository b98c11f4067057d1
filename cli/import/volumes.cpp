// SPDX-License-Identifier: MPL-2.0
// Registers the source's volumes in the target. Their data stays where it is.
#include <algorithm>

#include "cli/import/carrier.h"

namespace cli::takeover {
namespace {

// A machine has another node id in the target, so it is found by its name.
core::Status carry_host_volume(Carrier& carrier, const Object& stub, const std::vector<Object>& nodes) {
  const Api::Parameters where{{"namespace", stub.text("Namespace")}};
  TRY(const auto source, carrier.there("/v1/volume/host/" + path_id(stub.text("ID")), where));
  TRY(const auto old_node, carrier.there("/v1/node/" + path_id(stub.text("NodeID"))));
  if (!source) return core::ok_status();
  const auto machine = old_node ? old_node->text("Name") : stub.text("NodeID");
  const auto name = stub.text("Namespace") + "/" + stub.text("Name") + " on " + machine;
  const auto node = std::ranges::find_if(
      nodes, [&](const Object& one) { return one.text("Name") == machine && one.text("Status") == "ready"; });
  if (node == nodes.end()) {
    carrier.note({"host volume", name, Outcome::waits, "for a node called " + machine + " here"});
    return core::ok_status();
  }
  auto volume = source->only("Name Namespace HostPath CapacityBytes RequestedCapabilities Parameters");
  volume.set("NodeID", core::to_json(node->text("ID")));
  Wanted wanted{"host volume",
                name,
                volume,
                std::nullopt,
                "/v1/volume/host/register",
                where,
                R"({"Volume":)" + volume.json() + "}"};
  TRY(const auto present,
      carrier.list_here("/v1/volumes", {{"type", "host"}, where.front(), {"node_id", node->text("ID")}}));
  for (const auto& other : present)
    if (other.text("Name") == stub.text("Name")) wanted.present = volume;
  return carrier.carry(wanted);
}

core::Status carry_csi_volume(Carrier& carrier, const Object& stub) {
  const Api::Parameters where{{"namespace", stub.text("Namespace")}};
  const auto path = "/v1/volume/csi/" + path_id(stub.text("ID")),
             name = stub.text("Namespace") + "/" + stub.text("ID");
  TRY(const auto source, carrier.there(path, where));
  TRY(const auto present, carrier.here(path, where));
  TRY(const auto plugin, carrier.here("/v1/plugin/csi/" + path_id(stub.text("PluginID"))));
  if (!source) return core::ok_status();
  if (!present && !plugin) {
    carrier.note({"CSI volume", name, Outcome::waits, "for the plugin " + stub.text("PluginID") + " here"});
    return core::ok_status();
  }
  auto volume = source->only(
      "ID Name Namespace ExternalID PluginID RequestedCapabilities RequestedTopologies Parameters Context");
  volume.set("MountOptions", source->object("MountOptions").only("FSType").json());
  return carrier.carry(
      {"CSI volume", name, volume, present ? std::optional(volume) : std::nullopt, path, where,
       R"({"Volumes":[)" + volume.json() + "]}",
       present ? "" : "without secrets and mount flags, which Nomad hides: register it again if it has any"});
}

}  // namespace

core::Status carry_volumes(Carrier& carrier) {
  TRY(const auto nodes, carrier.list_here("/v1/nodes"));
  TRY(const auto host, carrier.list_there("/v1/volumes", {{"type", "host"}, {"namespace", "*"}}));
  for (const auto& stub : host) TRY(carry_host_volume(carrier, stub, nodes));
  TRY(const auto csi, carrier.list_there("/v1/volumes", {{"type", "csi"}, {"namespace", "*"}}));
  for (const auto& stub : csi) TRY(carry_csi_volume(carrier, stub));
  return core::ok_status();
}

}  // namespace cli::takeover
