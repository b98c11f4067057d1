// SPDX-License-Identifier: MPL-2.0
#include "store/history/verify.h"

#include <algorithm>

#include "store/state/read/reader.h"
#include "store/state/tables/dump.h"
#include "store/state/tables/schema.h"

namespace store::history {

Result<Stored> stored_after(const Archive& archive, Index after, const std::string& database) {
  const auto& checkpoints = archive.checkpoints();
  const auto checkpoint = std::find_if(checkpoints.begin(), checkpoints.end(),
                                       [&](const Checkpoint& one) { return one.last.index > after; });
  auto path = database;
  if (checkpoint != checkpoints.end()) {
    TRY(const auto file, archive.open(*checkpoint));
    path = file->path();
  }
  TRY(auto db, state::open_reader(path));
  TRY(const auto transaction, Transaction::begin(db, Transaction::Kind::read));
  TRY(const auto version, db.user_version());
  if (!state::has_current_tables(version) && checkpoint != checkpoints.end())
    return Stored{checkpoint->last.index, std::nullopt};
  TRY(const auto meta, state::read_meta(db));
  TRY(const auto digest, state::digest_of(db));
  return Stored{meta.last.index, digest};
}

Result<Replayed> replay_to(Past& past, Index index, const Late& late) {
  TRY(auto* const replica, past.state_at(index, late, true));
  TRY(const auto digest, replica->machine().digest());
  return Replayed{replica->machine().meta().digest, digest, !replica->crosses_upgrade()};
}

}  // namespace store::history
