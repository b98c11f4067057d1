// SPDX-License-Identifier: MPL-2.0
// What the feature `volumes` adds to the store.
#include "store/feature.h"
#include "store/features/volumes/apply.h"

namespace store::state {
namespace {

constexpr ApplyRow kVolumesEvents[] = {apply_row<model::VolumeMoveStarted>(),
                                       apply_row<model::VolumeMoveAdvanced>(),
                                       apply_row<model::VolumeBackupsChanged>()};

}  // namespace

extern const Feature kVolumesFeature{
    .name = "volumes", .events = kVolumesEvents, .on_drain = start_moves_of_drain};

}  // namespace store::state
