// SPDX-License-Identifier: MPL-2.0
// The restic repository that all machines reach (I25, I29).
#pragma once

#include <map>
#include <optional>
#include <string>

#include "core/features/volumes/client/backups/io.h"
#include "tests/sim/fleet/writes.h"

namespace sim::fleet {

struct Repository {
  struct Snapshot {
    core::model::VolumeBackup listed;
    Store data;
    bool sound = false;  // nothing was written during its pass, or its command has ended with 0
  };

  // The steps that concern only the repository; others have no effect.
  core::Result<core::client::backups::Response> take(const core::client::backups::Work& work);
  core::client::backups::Response save(const core::client::backups::Work& work, const Store& data,
                                       bool sound);
  void vanish() { *this = {.changes = changes + 1, .has_vanished = true}; }
  // A second cluster that has the password makes a backup of its own. Returns a breach, if any.
  std::string drill(const core::model::DynamicHostVolume& volume);

  std::uint64_t changes = 0;
  bool has_vanished = false, exists = false, rotten = false;
  std::optional<core::model::RepositoryOwner> owner = {};
  std::map<std::string, Snapshot> snapshots = {};
};

}  // namespace sim::fleet
