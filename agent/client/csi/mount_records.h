// SPDX-License-Identifier: MPL-2.0
// Records on disk of mounted volumes, so that they can be unmounted later: one file per volume and
// allocation. Blocking.
#pragma once

#include <string>
#include <vector>

#include "agent/client/csi/places.h"
#include "core/base/log.h"
#include "core/client/csi/mount_steps.h"

namespace agent::client::csi {

// Durable. Also creates the directories that the plugin needs, once the record contains their names.
core::Status put_record(const Places& places, const MountRecord& record);
// Also removes the empty directories that the mount leaves behind. `last`: no other allocation uses the
// staging directory.
core::Status remove_record(const Places& places, const MountRecord& record, bool last);
// Files that cannot be read are logged and left unchanged.
std::vector<MountRecord> read_records(const Places& places, core::Logger& log);

// Its path on the node.
std::string target_of(const Places& places, const MountRecord& record);

}  // namespace agent::client::csi
