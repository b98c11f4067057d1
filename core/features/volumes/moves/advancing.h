// SPDX-License-Identifier: MPL-2.0
// The event that takes a move to another stage, with the allocations and evaluations that belong to the step.
#pragma once

#include <string>
#include <vector>

#include "core/features/volumes/model/event_volume_moves.h"
#include "core/server/duties/turn.h"

namespace core::server {

// The allocations on the source whose end is not reported yet.
std::vector<model::AllocPtr> users_of_move(const model::StateView& view, const model::VolumeMove& move);
// True if the allocation is not terminal, and is not marked for migration yet.
bool is_unmarked_user(const model::Allocation& alloc);

model::VolumeMoveAdvanced advance_move(const model::VolumeMove& move, model::MoveStage to, Setting& s,
                                       std::string reason = {});

// True if the move has not switched, and began before the servers were restored from a snapshot. It may have
// ended after the snapshot was saved, so it is undone instead of resumed.
bool is_from_snapshot(const model::VolumeMove& move, const model::StateView& view);
// next_step.cpp
NextStep next_in_move(Turn& turn);

}  // namespace core::server
