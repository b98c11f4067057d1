// SPDX-License-Identifier: MPL-2.0
// Makes, reads and stores snapshots on a thread of its own. A snapshot is made in a read transaction on a
// separate connection, so entries are applied meanwhile. Pieces are read for other servers, and pieces that
// others send are stored. The newest two snapshots are kept.
#pragma once

#include <memory>
#include <string>

#include "core/raft/io.h"
#include "core/server/cluster/peer_api.h"
#include "net/uv/lifetime.h"
#include "net/uv/worker.h"
#include "store/snapshot/snapshots.h"

namespace agent::server {

class SnapshotHost {
 public:
  SnapshotHost(net::uv::Loop& loop, std::unique_ptr<store::snapshot::Snapshots> snapshots,
               std::string state_path);

  // Makes a snapshot of the state database. Errc::busy while another one is being made.
  void make(net::uv::Done<store::snapshot::Snapshot> done);
  // For Raft. An error in the answer means that this snapshot no longer exists.
  void read(const core::raft::ReadSnapshot& ask, net::uv::Done<core::raft::SnapshotPiece> done);
  // A piece as an install message; see FetchSnapshot.
  void lend(const core::server::FetchSnapshot& ask, net::uv::Done<core::raft::Message> done);
  // Stores a piece; returns the offset of the next one wanted. See Snapshots::store.
  void store(core::raft::StoreSnapshot piece, net::uv::Done<std::uint64_t> done);
  // The file of a complete snapshot.
  std::string path_of(const core::raft::EntryId& id) const { return snapshots_->path_of(id); }

 private:
  std::shared_ptr<store::snapshot::Snapshots> snapshots_;  // shared with the job under way on the worker
  std::string state_path_;
  bool making_ = false;
  net::uv::Worker worker_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::server
