// SPDX-License-Identifier: MPL-2.0
// Decides the commands of member_commands.h, and whether a machine may speak for a node.
#pragma once

#include "core/server/commands/commands.h"

namespace core::server {

// The command to send to the leader. From kLevel4 on it is the command itself, and below that the
// ChangeRecords that a leader of release 0.3 knows; after Errc::conflict, call this again with a newer view.
// Errors are those that the leader would give with this view. Commands of other headers are not changed.
Result<Command> for_cluster_level(Command command, const model::StateView& view, WallTime now);
// Whether to do so after a command has ended with `status` for the `tries`th time.
bool submits_again(const Status& status, int tries);

// The event that revokes a member's certificate at the level in force. Errc::not_found.
Result<model::Event> revocation(const model::StateView& view, const std::string& member, WallTime now);

// Checks a ticket, member, silence or ledger that came in a ChangeRecords. Errc::denied for other records.
Status check_member_record(const model::Record& record);

}  // namespace core::server
