// SPDX-License-Identifier: MPL-2.0
// Turns the database of a snapshot into the state of a running cluster: copies it to a scratch file, checks
// it, and moves it to the log's current position. Deterministic, so that all servers get the same state.
//
// All objects count as changed by the entry that restores the snapshot, so that blocking queries return and
// clients that compare indexes see the change. `index_offset` raises the state's indexes to those of a new
// epoch (core/model/settings/epochs.h); before kLevel3, only above those of the snapshot.
#pragma once

#include <string_view>

#include "core/base/feature_level.h"
#include "core/model/log/event.h"
#include "core/model/view.h"
#include "store/sqlite_scratch.h"
#include "store/state/books.h"

namespace store::state {

// Reads the pieces one by one. REQUIRES: all of them are in `db`, which outlives the result.
ScratchDatabase::NextBytes stored_pieces(Connection& db, std::string restore);

struct Image {
  ScratchDatabase scratch;
  core::FeatureLevel level;  // in force when the snapshot was made
  std::shared_ptr<const model::StateView> view;
};
struct ImageOptions {
  std::string scratch_path;
  std::string digest;
  std::string region;  // empty: any
};
// Errc::corrupt: the bytes do not match the digest, or are not a valid state database. Errc::rejected: the
// snapshot is from another region. Errc::unsupported: a later release wrote it. Other errors are the disk's.
core::Result<Image> open_image(const ScratchDatabase::NextBytes& database, const ImageOptions& options);
// Whether an error of open_image() is the snapshot's, and so the same on every server.
bool is_fault_of_image(const core::Error& error);

// Moves the state in `image` to the log position `at`, where it replaces `replaced`. If `at` has no cluster
// id, the image keeps its own. Resets `image.view`.
core::Status move_to(Image& image, const Position& at, const model::StateView& replaced,
                     const model::SnapshotRestored& event);

}  // namespace store::state
