// SPDX-License-Identifier: MPL-2.0
// The event that takes a move to another stage, with the allocations and evaluations that belong to the step.
#pragma once

#include <string>
#include <vector>

#include "core/server/commands/commands.h"

namespace core::server {

// The allocations on the source whose end is not reported yet.
std::vector<model::AllocPtr> users_of_move(const model::StateView& view, const model::VolumeMove& move);
// Whether it runs on without an order to stop.
bool is_unmarked_user(const model::Allocation& alloc);

model::VolumeMoveAdvanced advance_move(const model::VolumeMove& move, model::MoveStage to, Setting& s,
                                       std::string reason = {});

}  // namespace core::server
