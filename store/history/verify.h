// SPDX-License-Identifier: MPL-2.0
// Applies a stretch of the log again, and compares the result with the state that the server has stored.
#pragma once

#include <optional>

#include "store/history/past.h"

namespace store::history {

// A stored state: a checkpoint, or the server's database.
struct Stored {
  Index index;
  std::optional<core::Digest> digest;  // unset: of an earlier release, whose tables were others
};
// The first one after this entry. Without a checkpoint there, the database. Reads the whole state.
Result<Stored> stored_after(const Archive& archive, Index after, const std::string& database);

struct Replayed {
  core::Digest log, state;  // the chain up to the entry; all rows after it
  bool comparable = true;   // with what the server has stored: see Replica::crosses_upgrade
};
Result<Replayed> replay_to(Past& past, Index index, const Late& late);

}  // namespace store::history
