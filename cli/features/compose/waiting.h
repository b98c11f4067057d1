// SPDX-License-Identifier: MPL-2.0
// Waits for single containers, and says so when that takes long.
#pragma once

#include "cli/features/compose/stack.h"
#include "core/features/compose/decisions/wait_report.h"

namespace cli::compose {

void print_waits(const Call& call, const std::vector<std::string>& lines);

// Waits until the container, which was told to restart, has started again.
core::Status await_restart(const Call& call, const Container& container);

// Waits until the containers have ended that a lower scale leaves over.
core::Status await_surplus(const Call& call, const core::compose::Progress& now, const Names& services);

}  // namespace cli::compose
