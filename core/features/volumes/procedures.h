// SPDX-License-Identifier: MPL-2.0
// Moves, backups, restores and failovers as procedures.
#pragma once

#include <vector>

#include "core/features/volumes/model/backups.h"
#include "core/features/volumes/model/volume_move.h"
#include "core/procedures/procedure.h"

namespace core::procedures {

Procedure procedure_of(const model::VolumeMove& move);
// Those that have ended and are still known, and last the one that is under way, if any.
std::vector<Procedure> procedures_in(const model::VolumeBackups& backups);

}  // namespace core::procedures
