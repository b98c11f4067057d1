// SPDX-License-Identifier: MPL-2.0
// The files that `volume init` writes.
#pragma once

#include <string_view>

namespace cli {

inline constexpr std::string_view kVolumeExample =
    R"(# A volume of a storage plugin (CSI). `nomad volume create FILE` creates it in the storage;
# `nomad volume register FILE` registers one that exists there.
id        = "database"
name      = "database"
type      = "csi"
plugin_id = "plugin"

# For `volume register`: the storage's id of the volume.
# external_id = "vol-1234"

# For `volume create`: its size.
capacity_min = "10GiB"
capacity_max = "20GiB"

# One block for each way in which jobs may use it.
capability {
  access_mode     = "single-node-writer"
  attachment_mode = "file-system"
}

mount_options {
  fs_type     = "ext4"
  mount_flags = ["noatime"]
}

# Where it must be reachable. The plugin defines the segments.
# topology_request {
#   required {
#     topology { segments { "zone" = "a" } }
#   }
# }

# Values for the plugin. Secrets are stored encrypted and never shown.
# secrets    { key = "value" }
# parameters { type = "ssd" }
)";

inline constexpr std::string_view kVolumeJson = R"({
  "id": "database",
  "name": "database",
  "type": "csi",
  "plugin_id": "plugin",
  "capacity_min": "10GiB",
  "capacity_max": "20GiB",
  "capability": [{"access_mode": "single-node-writer", "attachment_mode": "file-system"}],
  "mount_options": {"fs_type": "ext4", "mount_flags": ["noatime"]}
}
)";
inline constexpr std::string_view kHostVolumeJson = R"({
  "name": "database",
  "type": "host",
  "plugin_id": "mkdir",
  "capability": [{"access_mode": "single-node-writer", "attachment_mode": "file-system"}]
}
)";

}  // namespace cli
