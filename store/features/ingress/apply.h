// SPDX-License-Identifier: MPL-2.0
// What the events of the feature `ingress` do to the state; see store/state/apply/apply.h.
#pragma once

#include "core/features/ingress/event.h"
#include "store/state/apply/apply.h"

namespace store::state {

// ingress.cpp
Status apply(model::IngressChanged event, Draft& draft, Applied& applied);

}  // namespace store::state
