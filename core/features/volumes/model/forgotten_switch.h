// SPDX-License-Identifier: MPL-2.0
// A move had switched to its target, but that node had not learned of it before the servers were restored.
// The source and the target of the move are then both in the trash.
#pragma once

#include "core/features/volumes/model/copies.h"

namespace core::model {

// The target's entry, if `mark` of `report` is such a target and no node knows of a later generation.
// Otherwise null.
const TrashEntry* entry_of_forgotten_switch(const StateView& view, const NodeCopies& report,
                                            const VolumeMark& mark);

}  // namespace core::model
