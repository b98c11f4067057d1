// SPDX-License-Identifier: MPL-2.0
// The plugins that create host volumes on this node: the built-in plugin "mkdir", and programs in a directory
// of the node's configuration. A program is started with an operation as its argument, gets all else in its
// environment, and answers with JSON on its standard output (docs/volumes.md). Blocking.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/base/log.h"
#include "core/base/time.h"
#include "core/model/volume/made_volume.h"
#include "net/uv/pipe.h"

namespace agent::client {

struct VolumePlaces {
  std::string volumes;                // where plugins make volumes; empty: nowhere, so there are no plugins
  std::string plugins;                // programs
  std::vector<std::string> reserved;  // directories of the agent that cannot be volumes
};

class VolumePlugins {
 public:
  explicit VolumePlugins(VolumePlaces places, core::Duration timeout = std::chrono::minutes(1));

  // The versions of all plugins by name. Programs that do not answer properly are logged and left out.
  std::map<std::string, std::string> versions(core::Logger& log) const;

  struct Made {
    std::string path;
    std::int64_t capacity = 0;  // bytes; 0: no limit
  };
  // Safe to repeat. For a registered volume, only checks that its directory is there.
  core::Result<Made> make(const core::model::MadeVolume& volume) const;
  // The directory that "mkdir" would use for the volume, if that is there already; else empty.
  std::string existing_folder(const core::model::MadeVolume& volume) const;
  // Removes existing_folder(), unless it has content.
  void remove_if_empty(const core::model::MadeVolume& volume) const;
  // The directory of a registered volume stays.
  core::Status remove(const core::model::MadeVolume& volume) const;
  // The agent stops: whoever waits for a program, also one of a copy of this object, soon waits no longer.
  void leave() const;

 private:
  core::Result<Made> ask(const core::model::MadeVolume& volume, const std::string& operation) const;
  core::Status check_directory(const std::string& path) const;

  VolumePlaces places_;
  core::Duration timeout_;
  std::shared_ptr<const net::uv::Descriptor> leaving_;  // readable after leave()
};

}  // namespace agent::client
