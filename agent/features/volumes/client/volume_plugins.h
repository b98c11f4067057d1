// SPDX-License-Identifier: MPL-2.0
// The plugins that create host volumes on this node: the built-in plugin "mkdir", and programs in a directory
// of the node's configuration. A program is started with an operation as its argument, gets all else in its
// environment, and answers with JSON on its standard output (docs/reference/volumes.md). Blocking.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/base/log.h"
#include "core/base/time.h"
#include "core/features/volumes/client/disk.h"
#include "net/uv/pipe.h"

namespace agent::client {

// The folder, beside the volumes, that contains their marks, the links by name, and the trash.
inline constexpr const char* kHiddenVolumeFolder = ".nomad";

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

  using Made = core::client::volumes::Made;
  // Safe to repeat. For a registered volume, only checks that its directory is there.
  core::Result<Made> make(const core::model::DynamicHostVolume& volume) const;
  // For the volume of a program. The directory of a registered volume stays.
  core::Status ask_to_delete(const core::model::DynamicHostVolume& volume) const;
  // Called when the agent stops. Ends all waits for plugin programs soon, including those in copies of this
  // object.
  void leave() const;

 private:
  core::Result<Made> ask(const core::model::DynamicHostVolume& volume, const std::string& operation) const;
  core::Status check_directory(const std::string& path) const;

  VolumePlaces places_;
  core::Duration timeout_;
  std::shared_ptr<const net::uv::Descriptor> leaving_;  // readable after leave()
};

}  // namespace agent::client
