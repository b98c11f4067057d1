// SPDX-License-Identifier: MPL-2.0
// Host volumes that are made by command, nodes that have some, and groups that request one.
#pragma once

#include <cstdint>
#include <string>

#include "core/model/volume/dynamic_host_volume.h"
#include "tests/support/builders.h"

namespace test {

inline core::model::DynamicHostVolume dynamic_host_volume(
    std::uint64_t id, const std::string& name = "data",
    const std::string& access_mode = "single-node-writer") {
  core::model::DynamicHostVolume volume;
  volume.id = uuid(0xb000 + id);
  volume.name = name;
  volume.plugin_id = "mkdir";
  volume.capabilities = {{access_mode, "file-system"}};
  return volume;
}

// The volume is ready on the node.
inline core::model::DynamicHostVolume on(const core::NodeId& node, core::model::DynamicHostVolume volume) {
  volume.node = node;
  volume.state = core::model::DynamicHostVolumeState::ready;
  volume.host_path = "/volumes/" + volume.id;
  return volume;
}
inline auto having(const core::model::DynamicHostVolume& volume) {
  return [volume](core::model::Node& node) {
    node.host_volumes[volume.name] = {volume.name, volume.host_path, false, volume.id};
  };
}

inline core::model::Volume host_volume_command(const std::string& source = "data",
                                               const std::string& access_mode = "") {
  core::model::Volume request;
  request.name = "data";
  request.type = "host";
  request.source = source;
  request.access_mode = access_mode;
  request.read_only = access_mode == core::model::kHostAccessModes[0];
  return request;
}

// The former name, for older files only.
inline auto made_volume(std::uint64_t id, const auto&... rest) { return dynamic_host_volume(id, rest...); }

}  // namespace test
