// SPDX-License-Identifier: MPL-2.0
// The table of `compose ps`.
#pragma once

#include "cli/features/compose/stack.h"

namespace cli::compose {

// Prints the containers of the project's job that are meant to run, or have run to their end.
core::Status show_containers(const Call& call, const core::model::Job& job);

}  // namespace cli::compose
