// SPDX-License-Identifier: MPL-2.0
// What a faithful copy does to the entries of a directory. No link is followed. Blocking.
#pragma once

#include "agent/client/paths/beneath.h"

namespace agent::client::paths {

// Opens a result of find_directory() for reading, without a change of its access time where the agent may.
core::Result<Descriptor> open_found_directory(int found, const std::string& shown);
// Unlike set_owner(), also gives a file the set-user-id and set-group-id bits.
core::Status set_whole_mode(int directory, const std::string& name, unsigned mode, const std::string& shown);
// Gives the entry `first` of one directory a further name in another.
core::Status link_entry(int from, const std::string& first, int to, const std::string& name,
                        const std::string& shown);

}  // namespace agent::client::paths
