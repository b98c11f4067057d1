// SPDX-License-Identifier: MPL-2.0
// Host volumes that are made by command, nodes that have some, and groups that request one.
#pragma once

#include <cstdint>
#include <string>

#include "core/model/volume/made_volume.h"
#include "tests/support/builders.h"

namespace test {

inline core::model::MadeVolume made_volume(std::uint64_t id, const std::string& name = "data",
                                           const std::string& access_mode = "single-node-writer") {
  core::model::MadeVolume volume;
  volume.id = uuid(0xb000 + id);
  volume.name = name;
  volume.plugin_id = "mkdir";
  volume.capabilities = {{access_mode, "file-system"}};
  return volume;
}

// The volume is ready on the node.
inline core::model::MadeVolume on(const core::NodeId& node, core::model::MadeVolume volume) {
  volume.node = node;
  volume.state = core::model::MadeVolumeState::ready;
  volume.host_path = "/volumes/" + volume.id;
  return volume;
}
inline auto having(const core::model::MadeVolume& volume) {
  return [volume](core::model::Node& node) {
    node.host_volumes[volume.name] = {volume.name, volume.host_path, false, volume.id};
  };
}

inline core::model::Volume host_volume_command(const std::string& source = "data",
                                               const std::string& access_mode = "") {
  core::model::Volume wish;
  wish.name = "data";
  wish.type = "host";
  wish.source = source;
  wish.access_mode = access_mode;
  wish.read_only = access_mode == core::model::kHostAccessModes[0];
  return wish;
}

}  // namespace test
