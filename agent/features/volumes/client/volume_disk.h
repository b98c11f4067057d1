// SPDX-License-Identifier: MPL-2.0
// The files behind core::client::volumes::Disk; docs/internals/formats/volume-marks.md.
#pragma once

#include <string>

#include "agent/features/volumes/client/pool/pool.h"
#include "agent/features/volumes/client/pool/snapshot_store.h"
#include "agent/features/volumes/client/volume_plugins.h"
#include "core/features/volumes/client/disk.h"

namespace agent::client {

class VolumeDisk : public core::client::volumes::Disk {
 public:
  using DynamicHostVolume = core::model::DynamicHostVolume;
  using Mark = core::model::VolumeMark;
  using KnownVolume = core::client::volumes::KnownVolume;

  // `state`: a directory of the agent's state.
  VolumeDisk(const VolumePlaces& places, std::string state, core::Logger logger);

  const VolumePlugins& plugins() const { return plugins_; }
  bool has_files() const;
  pool::BtrfsPool& pool() { return pool_; }
  pool::SnapshotStore& snapshots() { return snapshots_; }
  void mount_pool() const;  // if there is one
  // Files of the step functions of core/features/volumes/client/standby. One that is missing is read as an
  // empty list.
  core::Result<std::string> standby_file(const std::string& name) const;
  core::Status put_standby_file(const std::string& name, const std::string& text) const;

  core::Result<std::optional<Mark>> mark(const std::string& id) override;
  core::Result<std::vector<Mark>> marks() override;
  core::Status put_mark(const Mark& mark) override;
  void remove_mark(const std::string& id) override;
  std::vector<KnownVolume> known() override;
  core::Status remember(const KnownVolume& volume) override;
  void forget(const DynamicHostVolume& volume) override;
  core::Result<core::client::volumes::Directory> look(const DynamicHostVolume& volume) override;
  core::Result<core::client::volumes::Made> make(const DynamicHostVolume& volume) override;
  core::Result<std::string> baseline(const std::string& id) override;
  core::Status put_baseline(const std::string& id, const std::string& text) override;

  // volume_scan.cpp
  core::Result<core::client::volumes::ScannedTree> scan(const DynamicHostVolume& volume) override;

  // volume_trash.cpp
  core::Result<std::vector<core::model::TrashEntry>> trash() override;
  core::Status take_from_trash(const std::string& entry, const DynamicHostVolume& volume) override;
  std::uint64_t missing_bytes() override;
  std::uint64_t freed_by(const core::model::TrashEntry& entry) override;
  // Makes an entry of what `fill` writes into an open directory. One other thread may call this at any time.
  core::Status add_to_trash(core::model::TrashEntry entry,
                            const std::function<core::Status(int)>& fill) const;
  // Makes an entry of a complete directory on the file system of the volumes, which is renamed.
  core::Status shelve(core::model::TrashEntry entry, const std::string& directory) const;
  // Stores the entry again, with the size that it has now.
  core::Status measure_again(const core::model::TrashEntry& entry) const;

 private:
  core::Status move_to_trash(core::model::TrashEntry entry) override;
  core::Status erase_entry(const std::string& entry) override;
  core::Status erase_volume(const DynamicHostVolume& volume) override;

  core::Result<std::string> list_in_trash(core::model::TrashEntry entry, const std::string& like) const;
  // A directory, or a link into the pool with its directory.
  core::Status erase_data(const std::string& folder, const std::string& name) const;
  core::Status make_folder(const std::string& name) const;
  // The names of its JSON files, without their ending. None if the folder does not exist.
  core::Result<std::vector<std::string>> records_in(const std::string& name) const;
  std::string link_of(const DynamicHostVolume& volume) const;
  static core::Status sync_directory(const std::string& path);

  VolumePlugins plugins_;
  std::string volumes_, state_, hidden_;
  core::Logger log_;
  pool::BtrfsPool pool_{volumes_, std::bind_front(&VolumeDisk::list_in_trash, this)};
  pool::SnapshotStore snapshots_{pool_};
};

}  // namespace agent::client
