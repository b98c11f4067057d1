// SPDX-License-Identifier: MPL-2.0
// The changes that the events about tickets and members make to the records. The leader calls these functions
// to refuse a command early, and the state machine calls them to apply the event.
//
// The texts of refusals are stored in the replicated state; do not reword them.
#pragma once

#include "core/features/machines/model/event_members.h"
#include "core/model/log/member_binding.h"

namespace core::model {

Result<RecordsChanged> changes_of(const TicketIssued& event, const MemberState& state);
// Errc::not_found.
Result<RecordsChanged> changes_of(const TicketRevoked& event, const MemberState& state);
// Errc::denied says what is wrong with the ticket.
Result<RecordsChanged> changes_of(const MemberAdmitted& event, const MemberState& state);
// Errc::denied if the member was removed.
Result<RecordsChanged> changes_of(const MemberRenewed& event, const MemberState& state);
// Errc::not_found.
Result<RecordsChanged> changes_of(const MemberRevoked& event, const MemberState& state);

}  // namespace core::model
