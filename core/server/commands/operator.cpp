// SPDX-License-Identifier: MPL-2.0
// Backups and restores. The pieces of a restore are written as they are: the state machine checks whether
// they are complete.
#include "core/server/commands/commands.h"

namespace core::server {

Result<Prepared> prepare(const SendSnapshotPiece& command, Setting&) {
  if (command.piece.restore.empty()) return Error{Errc::invalid, "the snapshot chunk has no restore ID"};
  return Prepared(Write{command.piece, {}});
}

Result<Prepared> prepare(const RestoreSnapshot& command, Setting&) {
  if (command.snapshot.restore.empty()) return Error{Errc::invalid, "the restore request has no restore ID"};
  auto event = command.snapshot;
  event.roll_call = true;
  return Prepared(Write{std::move(event), {}});
}

Result<Prepared> prepare(NoteBackup&& command, Setting&) {
  if (!command.noted.attempt.attempted.at.set()) return invalid("the attempt at a backup has no time");
  return Prepared(Write{std::move(command.noted), {}});
}

Result<Prepared> prepare(SealRecoveryKit&& command, Setting&) {
  const auto& kit = command.sealed.kit;
  if (kit.public_key.empty() || kit.sealed.empty()) return invalid("the recovery kit is empty");
  return Prepared(Write{std::move(command.sealed), {}});
}

}  // namespace core::server
