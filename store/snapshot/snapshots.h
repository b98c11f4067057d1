// SPDX-License-Identifier: MPL-2.0
// The directory of snapshots: <index>-<term>.db, each a complete SQLite database with its own digest.
//
// A snapshot gets its final name only after its content was checked and is durable; files with other names do
// not count. A snapshot that arrives from another server is kept as <index>-<term>.part, and its transfer
// continues where it stopped, even after a restart. Blocking; one thread at a time.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "core/raft/io.h"
#include "store/snapshot/format.h"

namespace store::snapshot {

struct Snapshot {
  SnapshotMeta meta;
  std::uint64_t database_bytes = 0;
  std::uint64_t bytes = 0;  // of the whole file, as sent to other servers
  Digest digest;            // of the database
  std::string path;
};

class Snapshots {
 public:
  // Checks that the database in this file is sound. In production this is store::state::check_image.
  using Check = std::function<Status(const std::string& path)>;
  // A function that writes a file must call this often: it syncs the file a little at a time. If it returns
  // an error, the writer must stop.
  using Between = std::function<Status()>;
  // Writes a database to `path`, which does not exist, and returns its log position and configuration.
  using Write = std::function<Result<SnapshotMeta>(const std::string& path, const Between& between)>;

  // Creates the directory if missing and removes unfinished snapshots of this server. `env` must outlive the
  // object.
  static Result<Snapshots> open(Env& env, std::string directory, Check check);

  // Newest first. Only the trailers were read, not the databases.
  const std::vector<Snapshot>& list() const { return snapshots_; }
  // Files that have the name of a snapshot but are not valid, with the reason. They are not removed.
  const std::vector<std::string>& damaged() const { return damaged_; }
  // The newest snapshot whose database matches its digest. Those that do not match are moved to damaged().
  Result<std::optional<Snapshot>> newest_valid();

  // Makes a snapshot: writes it, checks it, computes its digest, makes it durable.
  Result<Snapshot> create(const Write& write);
  // Removes all but the newest `count`. REQUIRES: count > 0.
  Status keep(std::size_t count);
  // From now on keep() moves snapshots into this directory.
  void retire_to(std::string directory) { retired_ = std::move(directory); }

  // Reads a piece to send to another server. Errc::not_found if there is no such snapshot.
  Result<core::raft::SnapshotPiece> read(const EntryId& snapshot, std::uint64_t offset,
                                         std::size_t bytes_max);
  // How many bytes of this snapshot have been received, by this process or an earlier one.
  Result<std::uint64_t> received(const EntryId& snapshot);
  // Stores a piece sent by another server and returns the offset that is needed next. The first piece of a
  // snapshot discards all other unfinished ones. A piece that would leave a gap is Errc::conflict. After the
  // last piece the whole file is checked and made durable, or discarded with Errc::corrupt.
  Result<std::uint64_t> store(const core::raft::StoreSnapshot& piece);
  // The path of a complete snapshot.
  std::string path_of(const EntryId& id) const;

 private:
  Snapshots(Env& env, std::string directory, Check check);
  std::string named(const EntryId& id, std::string_view extension) const;
  Result<Snapshot> look_at(const std::string& path, const EntryId& id);
  Status discard_parts();
  Result<Snapshot> finish(const std::string& part, const SnapshotMeta& expected);
  Status give_name(const std::string& temporary, const Snapshot& snapshot);

  Env* env_;
  std::string directory_;
  std::string retired_;  // empty: old snapshots are removed
  Check check_;
  std::vector<Snapshot> snapshots_;  // newest first
  std::vector<std::string> damaged_;
};

}  // namespace store::snapshot
