// SPDX-License-Identifier: MPL-2.0
// What other commands use of backups.
#pragma once

#include "cli/volume/host_volume.h"
#include "core/features/volumes/model/backups.h"

namespace cli {

// Has a node copy the backup into its trash, and returns the id of that entry.
core::Result<std::string> extract_backup(const Call& call, const HostVolumeStub& volume,
                                         const std::string& backup, const core::model::CopyTarget& target);
core::Status restore_backup_by_id(const Call& call, const HostVolumeStub& volume, const std::string& backup);

}  // namespace cli
