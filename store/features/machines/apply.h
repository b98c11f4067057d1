// SPDX-License-Identifier: MPL-2.0
// What the events of the feature `machines` do to the state; see store/state/apply/apply.h.
#pragma once

#include "core/features/machines/model/event_ca_rotation.h"
#include "core/features/machines/model/event_members.h"
#include "core/features/machines/model/event_removals.h"
#include "store/state/apply/apply.h"

namespace store::state {

// removal.cpp
Status apply(model::RemovalStarted event, Draft& draft, Applied& applied);
Status apply(model::RemovalAdvanced event, Draft& draft, Applied& applied);
// members.cpp
Status apply(const model::TicketIssued& event, Draft& draft, Applied& applied);
Status apply(const model::TicketRevoked& event, Draft& draft, Applied& applied);
Status apply(const model::MemberAdmitted& event, Draft& draft, Applied& applied);
Status apply(const model::MemberRenewed& event, Draft& draft, Applied& applied);
Status apply(const model::MemberRevoked& event, Draft& draft, Applied& applied);
// ca_rotation.cpp
Status apply(const model::CaRotationChanged& event, Draft& draft, Applied& applied);
Status apply(const model::CaStepCompleted& event, Draft& draft, Applied& applied);

}  // namespace store::state
