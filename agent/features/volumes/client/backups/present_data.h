// SPDX-License-Identifier: MPL-2.0
// Copies a volume into the trash, before a dump is loaded over it. Blocking, in short steps.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "agent/features/volumes/client/backups/volume_files.h"
#include "agent/features/volumes/client/local_copy.h"
#include "agent/features/volumes/client/volume_disk.h"

namespace agent::client {

class PresentData {
 public:
  PresentData(std::shared_ptr<VolumeDisk> disk, paths::Place volume, RestoreFiles files,
              core::model::TrashEntry entry);

  // True when the trash has the entry. REQUIRES: no task writes to the volume until then.
  core::Result<bool> advance();
  std::string path() const;  // of the entry

 private:
  core::Status begin_copy();

  std::shared_ptr<VolumeDisk> disk_;
  paths::Place volume_;
  RestoreFiles files_;
  core::model::TrashEntry entry_;
  std::string workplace_;
  std::optional<LocalCopy> copy_;
};

}  // namespace agent::client
