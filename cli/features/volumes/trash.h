// SPDX-License-Identifier: MPL-2.0
// What other commands use of the trash.
#pragma once

#include "cli/call.h"

namespace cli {

// Waits until the servers list the entry, undeletes it, and waits until the volume is ready.
core::Status undelete_new_entry(const Call& call, const std::string& id, bool replace);

// Waits until the node with that id offers the volume.
core::Status await_volume(const Call& call, const std::string& name, const std::string& node);

}  // namespace cli
