// SPDX-License-Identifier: MPL-2.0
#include "agent/server/storage/snapshot_host.h"

#include <utility>

#include "agent/server/repair/repair.h"
#include "core/base/limits.h"
#include "store/state/image.h"
#include "store/state/read/reader.h"

namespace agent::server {
namespace {

core::Result<store::snapshot::Snapshot> make_snapshot(store::snapshot::Snapshots& snapshots,
                                                      const std::string& state_path) {
  TRY(const auto made, snapshots.create([&](const std::string& path,
                                            const auto& between) -> core::Result<core::raft::SnapshotMeta> {
    TRY(auto reader, store::state::open_reader(state_path));
    return store::state::write_image(reader, path, between);
  }));
  TRY(snapshots.keep(core::limits::kSnapshotsKept));
  return made;
}

}  // namespace

SnapshotHost::SnapshotHost(net::uv::Loop& loop, std::unique_ptr<store::snapshot::Snapshots> snapshots,
                           std::string state_path)
    : snapshots_(std::move(snapshots)),
      state_path_(std::move(state_path)),
      worker_(loop, {.name = "snapshot"}) {}

void SnapshotHost::make(net::uv::Done<store::snapshot::Snapshot> done) {
  if (making_) return done(core::Error{core::Errc::busy, "another snapshot is in progress"});
  making_ = true;

  worker_.submit_or_refuse(
      [snapshots = snapshots_, path = state_path_] { return make_snapshot(*snapshots, path); },
      lifetime_.guard([this, done = std::move(done)](core::Result<store::snapshot::Snapshot> made) mutable {
        making_ = false;
        done(std::move(made));
      }));
}

void SnapshotHost::read(const core::raft::ReadSnapshot& ask, net::uv::Done<core::raft::SnapshotPiece> done) {
  worker_.submit_or_refuse(
      [snapshots = snapshots_, ask] { return snapshots->read(ask.snapshot, ask.offset, ask.bytes_max); },
      std::move(done));
}

void SnapshotHost::lend(const core::server::FetchSnapshot& ask, net::uv::Done<core::raft::Message> done) {
  worker_.submit_or_refuse([snapshots = snapshots_, ask] { return piece_of(*snapshots, ask); },
                           std::move(done));
}

void SnapshotHost::store(core::raft::StoreSnapshot piece, net::uv::Done<std::uint64_t> done) {
  worker_.submit_or_refuse(
      [snapshots = snapshots_, piece = std::move(piece)] { return snapshots->store(piece); },
      std::move(done));
}

}  // namespace agent::server
