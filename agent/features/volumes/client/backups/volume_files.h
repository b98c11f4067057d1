// SPDX-License-Identifier: MPL-2.0
// The files of a volume during a backup or a restore. Blocking.
//
// Each restore has a workplace: <host_volumes_dir>/.restores/<run>, or for files that cannot be renamed from
// there into the volume, <volume>/.nomad-restore/<run>. The names in it say how far the restore is, so that
// it goes on after a crash:
//
//   fetching ─> fetched                                                        files, for the directory
//   fetching ─> fetched ─> fetched, leaving ─> fetched, old ─> done, old      files, for its entries
//   fetching ─> dump ─> fed                                                    a dump
//
// `old` has what the volume had before, and is never removed. `present` is a copy that is on its way to the
// trash.
#pragma once

#include <set>
#include <string>

#include "agent/client/paths/beneath.h"
#include "core/features/volumes/client/backups/io.h"

namespace agent::client {

core::Status sync_volume(const paths::Place& volume);
// Changes the ctime of each file that has changed since then.
core::Status touch_recent_files(const paths::Place& volume, core::WallTime since);

class RestoreFiles {
 public:
  // `volume`: its directory, if it is on this node.
  RestoreFiles(std::string volumes, paths::Place volume, core::client::backups::OrderPtr order)
      : volumes_(std::move(volumes)), volume_(std::move(volume)), order_(std::move(order)) {}

  core::Result<core::client::backups::Workplace> look() const;
  // Makes an empty directory for restic, and returns its path.
  core::Result<std::string> begin_files() const;
  core::Result<paths::Descriptor> begin_dump() const;
  // Makes an empty directory for a copy of the data that a dump overwrites, and returns its path.
  core::Result<std::string> begin_present() const;
  core::Status seal() const;
  core::Status discard() const;
  // Whether the volume gets a new directory, by rename_to(). Otherwise exchange() replaces its entries.
  bool replaces_directory() const;
  core::Status rename_to(const std::string& path) const;
  // For an extraction: the path of a directory with what was asked for. A dump is the file "dump" in it.
  core::Result<std::string> extracted() const;
  core::Result<core::client::backups::Switched> exchange() const;
  // Works once.
  core::Result<paths::Descriptor> take_dump() const;

 private:
  bool is_dump() const { return order_->run.backup.kind == core::model::BackupKind::dump; }
  bool is_in_volume() const;
  core::Result<paths::Descriptor> workplace(bool create) const;

  std::string volumes_;
  paths::Place volume_;
  core::client::backups::OrderPtr order_;
};

core::Status sweep_workplaces(const std::string& volumes, const std::set<std::string>& runs);

}  // namespace agent::client
