// SPDX-License-Identifier: MPL-2.0
// The choices at the beginning of a restore: its node, and its backup.
#pragma once

#include <string>
#include <vector>

#include "core/features/volumes/backups/step.h"
#include "core/features/volumes/backups/volume_backup_api.h"

namespace core::server {

// The node that a user has typed.
Result<model::NodePtr> node_named(const model::StateView& view, const std::string& typed);
// Returns warnings.
Result<std::vector<std::string>> begin_restore(const RunVolumeBackup& command, BackupStep& step,
                                               const Setting& s);
// The restore's node has listed the repository.
void choose_backup(model::BackupReport listing, BackupStep& step, const Setting& s);

// Begins a run that copies a backup into the trash of a node, and leaves the volume as it is.
Status begin_extraction(const RunVolumeBackup& command, BackupStep& step, const Setting& s);

}  // namespace core::server
