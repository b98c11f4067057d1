// SPDX-License-Identifier: MPL-2.0
// The programs of this machine during an upgrade. All of this blocks.
//
//   DIRECTORY/nomad                    installed
//   DIRECTORY/.nomad-next/nomad        prepared, or on trial; beside it the package
//   DIRECTORY/.nomad-previous/nomad    for an undo
//
// They share a file system, so that each change is one rename.
#pragma once

#include <string>
#include <vector>

#include "core/features/maintenance/model/machine.h"

namespace agent::maintenance {

class Programs {
 public:
  // Finds the installed program from the one that runs.
  Programs();

  const std::string& installed() const { return installed_; }
  std::string next() const { return next_folder() + "/nomad"; }
  bool runs_next() const;
  bool has_next() const;
  bool has_previous() const;
  bool is_packaged() const;

  // Empties the place of the next program first if `offset` is 0.
  core::Status add_piece(std::uint64_t offset, core::ByteView bytes) const;
  // Verifies what was fetched, and has its program read the configuration. Returns its release.
  core::Result<std::string> prepare(const core::maintenance::ProgramFile& file, core::FeatureLevel level,
                                    const std::vector<std::string>& configuration) const;
  core::Status install() const;
  core::Status restore_previous() const;
  core::Status install_package() const;
  core::Status delete_others() const;

 private:
  std::string folder() const { return installed_.substr(0, installed_.rfind('/')); }
  std::string next_folder() const { return folder() + "/.nomad-next"; }
  std::string previous_folder() const { return folder() + "/.nomad-previous"; }
  std::string previous() const { return previous_folder() + "/nomad"; }
  std::string fetched() const { return next_folder() + "/fetched"; }
  core::Result<std::string> unpack(const core::maintenance::ProgramFile& file) const;

  std::string installed_;
};

// `nomad executor try-release FILE...`: prints this program's release, and what it says about the
// configuration. Earlier releases read that.
int try_release_main(int argc, char** argv);

core::Status reboot_machine();

}  // namespace agent::maintenance
