// SPDX-License-Identifier: MPL-2.0
#include "core/server/commands/record_commands.h"

#include "core/model/settings/cluster_level.h"

namespace core::server {

Result<Command> for_cluster_level(Command command, const model::StateView& view, WallTime now) {
  const auto* other = command.get_if<FeatureCommand>();
  if (other == nullptr || other->row().decide == nullptr) return command;
  TRY(auto event, other->row().decide(other->value(), view, now));
  if (model::cluster_level(view) >= kLevel4) return command;
  return Command(ChangeRecords{std::move(event).as<model::RecordsChanged>()});
}

bool submits_again(const Status& status, int tries) {
  constexpr int kEnrollmentConflictsMax = 50;
  return !status.ok() && status.error().code == Errc::conflict && tries < kEnrollmentConflictsMax;
}

Status check_stores_records(const model::StateView& view) {
  if (model::cluster_level(view) >= kLevel3) return ok_status();
  return Error{Errc::rejected, "tickets, members, backups and alerts need release " + release_of(kLevel3) +
                                   " on all servers"};
}

}  // namespace core::server
