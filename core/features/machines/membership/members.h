// SPDX-License-Identifier: MPL-2.0
// Decides the commands of member_commands.h.
#pragma once

#include "core/features/machines/membership/member_commands.h"
#include "core/server/commands/commands.h"

namespace core::server {

// The event that revokes a member's certificate at the level in force. Errc::not_found.
Result<model::Event> revocation(const model::StateView& view, const std::string& member, WallTime now);

// Each checks a record that came in a ChangeRecords.
Status check_ticket_record(const model::Record& record);
Status check_member_record(const model::Record& record);

}  // namespace core::server
