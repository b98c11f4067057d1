// SPDX-License-Identifier: MPL-2.0
// What differs between the kinds of procedures.
#pragma once

#include "core/procedures/procedure.h"
#include "core/server/duties/turn.h"

namespace core::server {

// The step that no node reports. It follows from the state, so a new leader resumes wherever the last one has
// stopped.
NextStep next_step(procedures::Kind kind, Turn& turn);
// Errc::rejected if the procedure cannot be canceled in its stage.
Result<Command> cancellation(const procedures::Procedure& procedure);

}  // namespace core::server
