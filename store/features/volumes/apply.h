// SPDX-License-Identifier: MPL-2.0
// What the events of the feature `volumes` do to the state; see store/state/apply/apply.h.
#pragma once

#include "core/features/volumes/model/event_volume_backups.h"
#include "core/features/volumes/model/event_volume_moves.h"
#include "store/state/apply/apply.h"

namespace store::state {

// volume_moves.cpp
Status apply(model::VolumeMoveStarted event, Draft& draft, Applied& applied);
Status apply(model::VolumeMoveAdvanced event, Draft& draft, Applied& applied);
Status start_moves_of_drain(const model::NodeDrainChanged& drain, Draft& draft);
// volume_backups.cpp
Status apply(model::VolumeBackupsChanged event, Draft& draft, Applied& applied);

}  // namespace store::state
