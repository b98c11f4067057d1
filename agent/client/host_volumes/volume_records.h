// SPDX-License-Identifier: MPL-2.0
// The host volumes that were made on this node, one file for each. With them an agent that starts offers its
// volumes before it hears from a server. Blocking.
#pragma once

#include <string>
#include <vector>

#include "core/base/log.h"
#include "core/client/disks/volume_marks.h"

namespace agent::client {

class VolumeRecords {
 public:
  explicit VolumeRecords(std::string directory) : directory_(std::move(directory)) {}

  // A file that cannot be read is logged and left out: servers know the volume, too.
  std::vector<core::model::MadeVolume> read(core::Logger& log) const;
  core::Status put(const core::model::MadeVolume& volume) const;
  core::Status remove(const std::string& id) const;

  // A volume has at most one mark. Changes are durable.
  core::Result<std::optional<core::client::VolumeMark>> mark(const std::string& id) const;
  core::Status put_mark(const std::string& id, const core::client::VolumeMark& mark) const;
  core::Status remove_mark(const std::string& id) const;

 private:
  std::string directory_;
};

}  // namespace agent::client
