// SPDX-License-Identifier: MPL-2.0
// A node's rules for `volume import` and `volume export`. An import never writes to a volume. Its data is
// collected apart, and becomes an entry of the trash when it is complete. Undeleting that entry then begins a
// new generation of the volume, or creates the volume.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "core/features/volumes/client/disk.h"

namespace core::client::volumes {

// One request of a transfer, with what the node knows when it arrives.
struct TransferRequest {
  std::string ns = {}, name = {};
  bool imports = false;
  bool replace = false;  // import: also if the volume has data
  bool setuid = false;   // import: keep set-user-id and set-group-id bits and capabilities
  bool live = false;     // export: also while tasks use it
  JobId job = {};        // import: DynamicHostVolume::created_by of a new volume

  NodeId node = {};
  std::optional<model::DynamicHostVolume> offered = {};
  bool in_use = false;
  std::string entry = {};  // export: of the trash, instead of the volume
};

// Checks that the transfer may continue. It is called for each request, since a task may start or a procedure
// begin at any time.
Status check_transfer(Disk& disk, const TransferRequest& request);
// The volume under which the trash lists an import.
model::DynamicHostVolume imported_volume(const TransferRequest& request, std::string id);
// The entry for the files that a seeding removes from the volume, or replaces in it. `id` is a new UUID.
model::TrashEntry superseded_entry(const std::string& ns, const std::string& volume, const NodeId& node,
                                   std::string id, WallTime now);
// `fill` renames the complete data to the path. Returns the ID of the entry.
Result<std::string> shelve_import(Disk& disk, model::DynamicHostVolume volume, WallTime now,
                                  const std::function<Status(const std::string&)>& fill);

}  // namespace core::client::volumes
