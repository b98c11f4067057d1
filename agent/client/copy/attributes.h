// SPDX-License-Identifier: MPL-2.0
// Gives a copied file the owner, mode, extended attributes and times of its source. Blocking.
#pragma once

#include "agent/client/copy/tree.h"

namespace agent::client::copy {

// Changes only what differs between `is` and `wanted`. Unless `strict`, owners and extended attributes that
// the agent or the file system cannot set are left out. REQUIRES: nobody else changes the directory.
core::Status set_attributes(int parent, const std::string& name, const Entry& is, const Entry& wanted,
                            bool strict);
// Without all that would give rights to a user of the node who runs it.
Entry disarmed(Entry entry);

}  // namespace agent::client::copy
