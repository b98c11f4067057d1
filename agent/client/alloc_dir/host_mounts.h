// SPDX-License-Identifier: MPL-2.0
// Mounts that remain when the agent restarts. A service manager may run the agent in a mount namespace of its
// own (systemd does with PrivateTmp, ProtectSystem and others), and each restart gets a new one. What the
// agent mounts for tasks that continue to run is therefore mounted in the host's namespace, from which it
// propagates to the old and the new one.
#pragma once

#include <functional>
#include <string>

#include "core/base/result.h"

namespace agent::client {

// Mounts a tmpfs on the directory `path` below the open directory `root`. Symbolic links are not followed.
core::Status mount_memory(int root, const std::string& path, unsigned long flags, const char* options);

// Runs `step`, which mounts or unmounts, in a child process in the host's mount namespace. `reached` must
// return true if the effect is visible in our own namespace; if it returns false, `step` runs in our own
// namespace instead.
core::Status in_host_mounts(const std::function<core::Status()>& step, const std::function<bool()>& reached);

}  // namespace agent::client
