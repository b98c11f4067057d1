// SPDX-License-Identifier: MPL-2.0
// Under `userns-remap`, Docker's containers can only join a network namespace that belongs to a user
// namespace with the engine's id maps.
#pragma once

#include <string>
#include <string_view>

#include "core/base/result.h"

namespace agent::client {

// In the format of /proc/PID/uid_map.
struct IdMaps {
  std::string users, groups;
};

// The map made of all ranges in the text of /etc/subuid or /etc/subgid whose owner has the range that begins
// at `root`. Empty if there is no such range.
std::string id_map(std::string_view subordinate_ids, std::string_view root);

// `root`: "UID.GID" of the containers' root.
core::Result<IdMaps> engine_id_maps(std::string_view root);

// Moves the calling process into a new network namespace, which a new user namespace with these maps owns.
// The process stays in its own user namespace.
core::Status unshare_network_for(const IdMaps& maps);

}  // namespace agent::client
