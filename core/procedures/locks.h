// SPDX-License-Identifier: MPL-2.0
// Whoever changes a volume or gives one to a node asks here first, so no procedure has to know the others.
// Two requests may pass at the same moment; the state machine refuses the second, or it ends at its next
// step.
#pragma once

#include <initializer_list>

#include "core/model/view.h"
#include "core/procedures/procedure.h"

namespace core::procedures {

// Errc::rejected names the procedure that holds one of the locks, unless that is `own`, and how to end it.
Status check_unlocked(const model::StateView& view, std::initializer_list<Lock> locks,
                      std::string_view own = {});

}  // namespace core::procedures
