// SPDX-License-Identifier: MPL-2.0
// What other commands use of the trash.
#pragma once

#include <vector>
#include "cli/call.h"
#include "core/features/volumes/copies/trash.h"

namespace cli {

// Waits until the servers list the entry.
core::Result<core::server::ListedTrash> await_entry(const Call& call, const std::string& id);
// Waits until the servers list the entries, undeletes them, and waits until the volumes are ready.
core::Status undelete_new_entries(const Call& call, const std::vector<std::string>& ids, bool replace);
// Waits until the node with that id offers the volume.
core::Status await_volume(const Call& call, const std::string& name, const std::string& node);

}  // namespace cli
