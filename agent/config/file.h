// SPDX-License-Identifier: MPL-2.0
// Loads settings from files and directories, in the order in which they are named. Only this part of
// agent/config reads from the disk or asks for the host's name.
#pragma once

#include "agent/config/flags.h"

namespace agent::config {

// All layers merged, completed and validated: defaults or the dev preset, each -config path, flags.
core::Result<Config> load(const Flags& flags);

// Loads one -config path. In a directory, reads *.hcl and *.json sorted by name, without the backup files of
// editors (x~, .#x, #x#) and without subdirectories.
core::Result<Config> load_path(const std::string& path);

}  // namespace agent::config
