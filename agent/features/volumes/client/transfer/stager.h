// SPDX-License-Identifier: MPL-2.0
// The node's end of `volume restore -at` and its relatives
// (core/features/volumes/client/snapshots/staging.h). Blocking; runs on the thread of the volumes. A copy in
// the Btrfs pool is cloned at once. Other files are copied a part for each request, so that the thread stays
// free for standbys.
#pragma once

#include <map>
#include <memory>
#include <string>

#include "agent/features/volumes/client/transfer/path_copy.h"
#include "agent/features/volumes/client/volume_disk.h"
#include "core/features/volumes/client/snapshots/staging.h"

namespace agent::client::transfer {

class Stager {
 public:
  using Staged = core::client::snapshots::Staged;
  // With what the node knows when it arrives.
  struct Request {
    core::client::snapshots::Permitted permitted;
    core::client::snapshots::StageRequest body;
    // Puts the one file or folder of a staged entry at Target.Path of the volume. The answer names the entry
    // that has what was there.
    bool restores_path = false;
    core::NodeId node = {};
    core::client::volumes::Orders orders = {};
    bool in_use = false;
  };

  explicit Stager(std::shared_ptr<VolumeDisk> disk);

  core::Result<Staged> answer(const Request& request, core::WallTime now);
  // Removes the attempts that nobody continues.
  void tidy(core::WallTime now);

 private:
  struct Attempt {
    core::model::TrashEntry entry;
    core::Timestamp time;
    std::unique_ptr<PathCopy> copy = {};  // null: the entry is complete
    core::WallTime used = {};
  };

  core::Result<Attempt> begin(const Request& request, core::WallTime now) const;
  core::Result<Attempt> begin_restore(const Request& request, core::WallTime now) const;
  core::Result<bool> advance(Attempt& attempt, const Request& request) const;
  core::Status exchange(const Attempt& attempt, const Request& request) const;
  core::Result<core::model::DynamicHostVolume> volume_to_change(const Request& request) const;
  core::Result<std::string> make_workplace(const core::model::TrashEntry& entry) const;

  std::shared_ptr<VolumeDisk> disk_;
  std::string volumes_, trash_, workplaces_;
  std::map<std::string, Attempt> attempts_;
};

}  // namespace agent::client::transfer
