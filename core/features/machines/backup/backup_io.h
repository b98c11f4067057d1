// SPDX-License-Identifier: MPL-2.0
// The requests of BackupDuty (backup_duty.h) to the server's driver, and its inputs.
#pragma once

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include "core/features/images/model/pushed_image.h"
#include "core/server/commands/command.h"
#include "core/server/server.h"
#include "core/server/watch_key.h"

namespace core::server::backup {

using Schedule = SnapshotSchedule;

// ---- out: each request is answered by one Done, and only one is in flight at a time ----

// Make sure that there is a root key, and get the wrapping keys that other servers have.
struct GatherKeys {};
// Encrypt the cluster's keys for this public key, into Done::text. Fails unless they decrypt all variables.
struct SealKit {
  std::string public_key;
};
// Submit this to the leader; Done::index is that of the answer.
struct Submit {
  Command command;
};
// Save the current state, and keep it for Store.
struct SaveState {};
// Drop what SaveState has kept.
struct DropState {};
// Store the saved state under the cluster's backup name for this time, read it back and compare. Done::text
// is its location, and Done::bytes its size.
struct Store {
  WallTime at;
};
// Delete the cluster's backups that surplus_backups() names.
struct Prune {
  WallTime newest;
  std::int64_t keep = 1;
};
// Store the list of the blobs that this backup needs, unless it is empty, and delete what
// surplus_image_files() names. Done::files is what the folder of images has (saved_images.h).
// Done::text says why the deletion has failed.
struct ListBlobs {
  WallTime backup;
  std::vector<std::string> names;
};
// Read the blob from the node, and store its pieces. Errc::unavailable means that the node has failed. Any
// other error comes from the backup location.
struct SaveBlob {
  std::string public_key, ns;
  model::ImageBlob blob;
  model::NodePtr node;
};
using Work =
    std::variant<GatherKeys, SealKit, Submit, SaveState, DropState, Store, Prune, ListBlobs, SaveBlob>;

// A backup attempt has ended. `ticket` identifies the request, and is 0 for a scheduled backup.
struct Ended {
  Ticket ticket = 0;
  Result<model::BackupStatus> status;  // an error if none was made
};
struct Output {
  std::vector<Work> work;
  std::vector<Ended> ended;
};

// ---- in ----

// Make a backup now, whether or not this server leads.
struct Asked {
  Ticket ticket = 0;
};
struct Done {
  Status status = Unit{};
  std::string text = {};
  std::uint64_t bytes = 0;
  Index index = {};
  bool beside_state = false, remote = false;  // as in BackupStatus
  std::vector<std::string> files = {};
};
struct Input {
  std::variant<Asked, Done> what;
};

}  // namespace core::server::backup
