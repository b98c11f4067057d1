// SPDX-License-Identifier: MPL-2.0
// Network namespaces that are kept by a mounted file, as `ip netns` does, so that they remain when their
// creator ends. Processes join a namespace through its file.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "agent/client/networks/remapped_users.h"
#include "core/base/result.h"

namespace agent::client {

// Creates a namespace with the loopback interface up. REQUIRES: there is none at that path.
// `for_containers`: every user may listen on low ports and ping, as in the networks of a container engine.
core::Status make_name_space(const std::string& path, bool for_containers = false,
                             const std::optional<IdMaps>& owner = {});
// Whether the path is a namespace, and not a file that is left from before a reboot.
bool is_name_space(const std::string& path);
// No error if it does not exist. The namespace continues to exist while processes use it.
core::Status remove_name_space(const std::string& path);

// Runs `step` with the calling thread in the namespace. Its sockets and child processes stay there.
core::Status in_name_space(const std::string& path, const std::function<core::Status()>& step);

}  // namespace agent::client
