// SPDX-License-Identifier: MPL-2.0
// Volumes of CSI plugins, nodes that run the plugin, and groups that request a volume.
#pragma once

#include <string>

#include "core/model/volume/csi_rules.h"
#include "tests/support/builders.h"

namespace test {

inline constexpr const char* kReadWrite = "single-node-writer";

// The node runs both parts (controller and node) of the plugin "disks"; with `attaches` the controller
// attaches volumes.
inline auto with_disks(bool attaches = false, std::int64_t max_volumes = 0) {
  return [=](core::model::Node& node) {
    core::model::CsiPluginInfo info;
    info.plugin_id = "disks";
    info.alloc.text = "plugin-" + node.id.text;
    info.healthy = true;
    info.provider = "example.com/disks";
    info.provider_version = "1.2";
    auto node_half = info;
    node_half.node.emplace();
    node_half.node->id = "storage-" + node.id.text;
    node_half.node->max_volumes = max_volumes;
    node_half.node->accessible_topology.emplace().segments = {{"zone", node.datacenter}};
    node.csi_nodes = core::model::CsiPlugins{{"disks", node_half}};
    if (!attaches) return;
    info.requires_controller = true;
    info.controller.emplace();
    info.controller->attach_detach = info.controller->create_delete = true;
    node.csi_controllers = core::model::CsiPlugins{{"disks", info}};
  };
}

inline core::model::CsiVolume csi_volume(const std::string& id, const std::string& access_mode = kReadWrite) {
  core::model::CsiVolume volume;
  volume.id = volume.name = id;
  volume.external_id = "vol-" + id;
  volume.plugin_id = "disks";
  volume.capabilities = {{access_mode, "file-system"}};
  return volume;
}

inline core::model::Volume csi_volume_request(const std::string& source,
                                              const std::string& access_mode = kReadWrite) {
  core::model::Volume request;
  request.name = "data";
  request.type = "csi";
  request.source = source;
  request.access_mode = access_mode;
  request.attachment_mode = "file-system";
  request.read_only = core::model::only_reads(access_mode);
  return request;
}

// Adds the volume request to the job's first group.
inline auto asking_for(core::model::Volume request) {
  return [request = std::move(request)](core::model::Job& job) {
    job.groups.at(0).volumes = {{"data", request}};
  };
}

}  // namespace test
