// SPDX-License-Identifier: MPL-2.0
// Follows a procedure of the servers. The command may be interrupted at any time.
#pragma once

#include <functional>

#include "cli/call.h"
#include "core/procedures/procedure.h"

namespace cli {

using core::procedures::Procedure;

// Reads the procedure until it has ended, also across an election, and returns it. `on_change` is called for
// each new stage or error; its own error ends the following.
core::Result<Procedure> follow_procedure(const Call& call,
                                         const std::function<core::Result<Procedure>()>& read,
                                         const std::function<core::Status(const Procedure&)>& on_change);
// The usual line for the stage of a procedure that is under way.
void show_stage(const Call& call, const Procedure& procedure);

}  // namespace cli
