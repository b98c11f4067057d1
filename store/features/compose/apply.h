// SPDX-License-Identifier: MPL-2.0
// The effects of the events of the feature `compose`; see store/state/apply/apply.h.
#pragma once

#include "core/features/compose/model/events.h"
#include "store/state/apply/apply.h"

namespace store::state {

Status apply(model::ProjectOperationBegun event, Draft& draft, Applied& applied);
Status apply(model::ProjectOperationAdvanced event, Draft& draft, Applied& applied);
// Begins an operation for a version that no `up` has handed over, so that its migrations hold the lock too.
void guard_migrations(const model::Job& job, Draft& draft);

}  // namespace store::state
