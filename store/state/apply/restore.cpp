// SPDX-License-Identifier: MPL-2.0
// Restoring a snapshot through the log. Its pieces are part of the state, so a server that falls behind
// meanwhile receives them with the next state snapshot.
#include "core/base/text/base64.h"
#include "store/state/apply/apply.h"

namespace store::state {

using core::Errc;
using core::Error;

Status apply(model::SnapshotPieceSent event, Draft& draft, Applied&) {
  auto bytes = core::from_base64(event.bytes);
  if (!bytes) return Error{Errc::invalid, "a piece of a snapshot is not base64"};
  if (event.offset == 0) draft.drop_pieces();
  const auto& coming = draft.books().restore;
  const auto expected = coming.name == event.restore ? coming.size : 0;
  if (event.offset != expected)
    return Error{Errc::conflict, "a piece of a snapshot begins at " + std::to_string(event.offset) +
                                     " where " + std::to_string(expected) + " comes next"};
  if (!bytes->empty())
    draft.add_piece(
        {.restore = std::move(event.restore), .offset = event.offset, .bytes = std::move(*bytes)});
  return core::ok_status();
}

Status apply(model::SnapshotRestored event, Draft& draft, Applied&) {
  const auto& coming = draft.books().restore;
  if (coming.name == event.restore && coming.size == event.size) return core::ok_status();
  return Error{Errc::conflict, "another restore came between, or not all of the snapshot has come"};
}

}  // namespace store::state
