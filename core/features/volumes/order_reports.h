// SPDX-License-Identifier: MPL-2.0
// The request that carries each kind of report. The sender fills in the node and its secret.
#pragma once

#include "core/features/volumes/backups/volume_backup_api.h"
#include "core/features/volumes/copies/volume_copy_api.h"
#include "core/features/volumes/host_volumes/host_volume_api.h"
#include "core/features/volumes/moves/volume_move_api.h"
#include "core/features/volumes/snapshots/commands.h"

namespace core::server {

inline ReportHostVolume request_for(const model::VolumeResult& made) {
  return {{}, {}, made.ns, made.id, made.change, made.error, made.host_path, made.capacity};
}
inline ReportVolumeMove request_for(const model::MoveResult& result) { return {{}, {}, result}; }
inline ReportVolumeBackup request_for(const model::BackupReport& report) { return {{}, {}, report}; }
inline ReportCopies request_for(const model::NodeCopies& copies) { return {{}, {}, copies}; }
inline ReportStandby request_for(const model::StandbyReport& report) { return {{}, {}, report}; }

inline ReportInventory request_for(const model::NodeInventory& inventory) { return {{}, {}, inventory}; }

}  // namespace core::server
