// SPDX-License-Identifier: MPL-2.0
// The pieces of a restore are written as they are: the state machine checks whether they are complete.
#include "core/server/commands/commands.h"

namespace core::server {

Result<Prepared> prepare(const SendSnapshotPiece& command, Setting&) {
  if (command.piece.restore.empty()) return Error{Errc::invalid, "the snapshot chunk has no restore ID"};
  return Prepared(Write{command.piece, {}});
}

Result<Prepared> prepare(const RestoreSnapshot& command, Setting&) {
  if (command.snapshot.restore.empty()) return Error{Errc::invalid, "the restore request has no restore ID"};
  return Prepared(Write{command.snapshot, {}});
}

}  // namespace core::server
