// SPDX-License-Identifier: MPL-2.0
// What the feature `volumes` adds to the log and the state.
#include "core/features/volumes/model/copies.h"
#include "core/features/volumes/model/event_volume_backups.h"
#include "core/features/volumes/model/event_volume_moves.h"
#include "core/features/volumes/model/inventory.h"
#include "core/features/volumes/model/standby.h"
#include "core/model/feature_table.h"
#include "core/model/volume/instance_volumes.h"

namespace core::model {
namespace {

constexpr EventRow kVolumeEvents[] = {event_row<VolumeMoveStarted>(), event_row<VolumeMoveAdvanced>(),
                                      event_row<VolumeBackupsChanged>()};
constexpr RecordRow kVolumeRecords[] = {record_row<VolumeBackups>(),   record_row<VolumeMove>(),
                                        record_row<NodeCopies>(),      record_row<GivenUpVolume>(),
                                        record_row<VolumeStandby>(),   record_row<NodeInventory>(),
                                        record_row<VolumeDeployment>()};

}  // namespace

extern const FeatureTable kVolumesTable{kVolumeEvents, kVolumeRecords, each_rival_copy};

}  // namespace core::model
