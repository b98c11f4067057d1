// SPDX-License-Identifier: MPL-2.0
// The event that makes data on some node the current generation of a volume.
#pragma once

#include "core/features/volumes/copies/survey.h"
#include "core/features/volumes/model/event_volume_backups.h"
#include "core/server/commands/commands.h"

namespace core::server {

// `data`: the volume as the copy's mark or the trash has it. The new generation replaces those of `survey`.
// The volume is pending until the node has marked the data, and the users of other data stop.
// `procedure`: the id of one that holds the volume's lock, and names the generation.
Result<model::VolumeBackupsChanged> adoption(const Survey& survey, const NodeId& node,
                                             const model::DynamicHostVolume& data, model::VolumeOrigin origin,
                                             Setting& s, const std::string& procedure = {});
// The event that stores `volume`, and leaves its backups as they are.
model::VolumeBackupsChanged changing_volume(model::DynamicHostVolume volume, const model::StateView& view);

}  // namespace core::server
