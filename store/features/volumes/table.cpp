// SPDX-License-Identifier: MPL-2.0
// What the feature `volumes` adds to the store.
#include "store/feature.h"
#include "store/features/volumes/apply.h"
#include "store/features/volumes/copies_view.h"

namespace store::state {
namespace {

constexpr ApplyRow kVolumesEvents[] = {apply_row<model::VolumeMoveStarted>(),
                                       apply_row<model::VolumeMoveAdvanced>(),
                                       apply_row<model::VolumeBackupsChanged>()};
constexpr View kVolumesViews[] = {{"volume_copies", volume_copies_view}};

}  // namespace

extern const Feature kVolumesFeature{
    .name = "volumes", .events = kVolumesEvents, .on_drain = start_moves_of_drain, .views = kVolumesViews};

}  // namespace store::state
