// SPDX-License-Identifier: MPL-2.0
// Registers the source's volumes in the target. Their data stays where it is.
#include <algorithm>

#include "cli/import/importer.h"

namespace cli::takeover {
namespace {

// A machine has another node id in the target, so it is found by its name.
core::Status import_host_volume(Importer& importer, const Object& stub, const std::vector<Object>& nodes) {
  const Api::Parameters where{{"namespace", stub.text("Namespace")}};
  TRY(const auto source, importer.find_in_source("/v1/volume/host/" + path_id(stub.text("ID")), where));
  TRY(const auto old_node, importer.find_in_source("/v1/node/" + path_id(stub.text("NodeID"))));
  if (!source) return core::ok_status();
  const auto machine = old_node ? old_node->text("Name") : stub.text("NodeID");
  const auto name = stub.text("Namespace") + "/" + stub.text("Name") + " on " + machine;
  const auto node = std::ranges::find_if(
      nodes, [&](const Object& one) { return one.text("Name") == machine && one.text("Status") == "ready"; });
  if (node == nodes.end()) {
    importer.note({"host volume", name, Outcome::waits, "for a node called " + machine + " here"});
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
      importer.list_in_target("/v1/volumes",
                              {{"type", "host"}, where.front(), {"node_id", node->text("ID")}}));
  for (const auto& other : present)
    if (other.text("Name") == stub.text("Name")) wanted.present = volume;
  return importer.import_object(wanted);
}

core::Status import_csi_volume(Importer& importer, const Object& stub) {
  const Api::Parameters where{{"namespace", stub.text("Namespace")}};
  const auto path = "/v1/volume/csi/" + path_id(stub.text("ID")),
             name = stub.text("Namespace") + "/" + stub.text("ID");
  TRY(const auto source, importer.find_in_source(path, where));
  TRY(const auto present, importer.find_in_target(path, where));
  TRY(const auto plugin, importer.find_in_target("/v1/plugin/csi/" + path_id(stub.text("PluginID"))));
  if (!source) return core::ok_status();
  if (!present && !plugin) {
    importer.note({"CSI volume", name, Outcome::waits, "for the plugin " + stub.text("PluginID") + " here"});
    return core::ok_status();
  }
  auto volume = source->only(
      "ID Name Namespace ExternalID PluginID RequestedCapabilities RequestedTopologies Parameters Context");
  volume.set("MountOptions", source->object("MountOptions").only("FSType").json());
  return importer.import_object(
      {"CSI volume", name, volume, present ? std::optional(volume) : std::nullopt, path, where,
       R"({"Volumes":[)" + volume.json() + "]}",
       present ? "" : "without secrets and mount flags, which Nomad hides: register it again if it has any"});
}

}  // namespace

core::Status import_volumes(Importer& importer) {
  if (importer.source_has({1, 10})) {
    TRY(const auto nodes, importer.list_in_target("/v1/nodes"));
    TRY(const auto host, importer.list_in_source("/v1/volumes", {{"type", "host"}, {"namespace", "*"}}));
    for (const auto& stub : host) TRY(import_host_volume(importer, stub, nodes));
  }
  if (!importer.source_has({0, 11})) return core::ok_status();
  TRY(const auto csi, importer.list_in_source("/v1/volumes", {{"type", "csi"}, importer.all_namespaces()}));
  for (const auto& stub : csi) TRY(import_csi_volume(importer, stub));
  return core::ok_status();
}

}  // namespace cli::takeover
