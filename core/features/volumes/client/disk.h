// SPDX-License-Identifier: MPL-2.0
// A node's directories of volumes, their marks and the trash. Calls block. Each is durable when it returns,
// and the agent may end between any two.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/features/volumes/model/copies.h"

namespace core::client::volumes {

struct Made {
  std::string path;
  std::int64_t capacity = 0;  // bytes; 0: no limit
};

struct Directory {
  std::string path = {};
  bool exists = false, empty = true;
  std::string id = {}, folder_id = {};  // see VolumeMark
  std::string fault = {};               // why no task can have it
};

struct ScannedTree {
  static constexpr const char* kEmpty = "empty";
  std::string digest = kEmpty;  // differs after any change of a file
  WallTime changed = {};        // the last change
};

// The record of a volume in the agent's state directory, which may be on another disk than the volume and its
// mark.
struct KnownVolume : model::DynamicHostVolume {
  bool marked = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    DynamicHostVolume::fields(visit);
    visit("Marked", &KnownVolume::marked);
  }
};

class Disk {
 public:
  virtual ~Disk() = default;

  // A mark that is damaged, or that release 0.4 has written, has a volume without a name.
  virtual Result<std::optional<model::VolumeMark>> mark(const std::string& id) = 0;
  virtual Result<std::vector<model::VolumeMark>> marks() = 0;
  virtual Status put_mark(const model::VolumeMark& mark) = 0;
  virtual void remove_mark(const std::string& id) = 0;

  // The stored records let a starting agent offer its volumes before it has reached a server.
  virtual std::vector<KnownVolume> known() = 0;
  virtual Status remember(const KnownVolume& volume) = 0;
  virtual void forget(const model::DynamicHostVolume& volume) = 0;

  // The directory that "mkdir" has for the volume; for another plugin, its host path.
  virtual Result<Directory> look(const model::DynamicHostVolume& volume) = 0;
  // Asks the plugin. Safe to repeat. "mkdir" makes a directory only for a volume without a host path.
  virtual Result<Made> make(const model::DynamicHostVolume& volume) = 0;
  virtual Result<std::vector<model::TrashEntry>> trash() = 0;
  virtual Status take_from_trash(const std::string& entry, const model::DynamicHostVolume& volume) = 0;
  // The bytes that the disk lacks to have limits::kTrashFreePercentMin free.
  virtual std::uint64_t missing_bytes() = 0;
  // What erasing the entry gives back to the disk. Nothing, if its data is in the Btrfs pool.
  virtual std::uint64_t freed_by(const model::TrashEntry& entry) = 0;

  // For unwritten.h, and also from a second thread. A large tree is an error. A baseline is empty if there is
  // none, and is removed with the mark.
  virtual Result<ScannedTree> scan(const model::DynamicHostVolume& volume) = 0;
  virtual Result<std::string> baseline(const std::string& id) = 0;
  virtual Status put_baseline(const std::string& id, const std::string& text) = 0;

 private:
  friend class Trash;

  // Fills in the entry's path and size.
  virtual Status move_to_trash(model::TrashEntry entry) = 0;
  virtual Status erase_entry(const std::string& entry) = 0;
  // The directory of a registered volume stays.
  virtual Status erase_volume(const model::DynamicHostVolume& volume) = 0;
};

}  // namespace core::client::volumes
