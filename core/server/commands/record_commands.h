// SPDX-License-Identifier: MPL-2.0
// Commands of features that only change records. A leader before kLevel4 does not know them, but takes the
// same change as a ChangeRecords.
#pragma once

#include "core/server/commands/commands.h"

namespace core::server {

// The command to send to the leader. From kLevel4 on it is the command itself, and below that the
// ChangeRecords that a leader of release 0.3 knows; after Errc::conflict, call this again with a newer view.
// Errors are those that the leader would give with this view. Other commands are not changed.
Result<Command> for_cluster_level(Command command, const model::StateView& view, WallTime now);
// Whether to do so after a command has ended with `status` for the `tries`th time.
bool submits_again(const Status& status, int tries);

// Errc::rejected below kLevel3, when servers cannot store such records yet.
Status check_stores_records(const model::StateView& view);

// Checks a record of a ChangeRecords that is named after the `id` of its contents.
template <class T, class Check>
Status check_named_by_id(const model::Record& record, std::string_view prefix, Check check) {
  TRY(const auto value, from_json<T>(record.doc.text));
  if (record.name != std::string(prefix) + value.id) return invalid("it has the ID " + quoted(value.id));
  return check(value);
}

}  // namespace core::server
