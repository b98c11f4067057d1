// SPDX-License-Identifier: MPL-2.0
// Moves, backups, restores and failovers as procedures.
#pragma once

#include <vector>

#include "core/features/volumes/model/backups.h"
#include "core/features/volumes/model/volume_move.h"
#include "core/procedures/procedure.h"

namespace core::procedures {

Procedure procedure_of(const model::VolumeMove& move);
// The finished runs that the record still lists, followed by the current run, if any.
std::vector<Procedure> procedures_in(const model::VolumeBackups& backups);

}  // namespace core::procedures
