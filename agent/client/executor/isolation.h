// SPDX-License-Identifier: MPL-2.0
// Builds the root directory of an isolated task in its own mount namespace: directories of the host are bound
// read-only; /proc, /dev, /sys and /alloc are mounted new. The host does not see these mounts, and they
// disappear with the task. Call these functions between fork and exec.
#pragma once

#include "agent/client/executor/wire.h"
#include "core/base/result.h"

namespace agent::client {

// Call before the fork: the next child gets its own PID and IPC namespaces.
core::Status separate_children(const Isolation& isolation);
// In the child: enters the network namespace behind `file` and sets the hostname. Empty: unchanged.
core::Status join_network(const std::string& file, const std::string& hostname);
// In the child: makes isolation.root the root directory, with everything mounted. Symbolic links in the
// task's directory are not followed, so the task cannot redirect a mount. All mounts are nosuid, and the
// root is nodev.
core::Status enter_root(const Isolation& isolation);
// Limits the capabilities of this process and its children to `keep`.
core::Status bound_capabilities(std::uint64_t keep);
// Set-user-id programs and file capabilities have no effect for this process and its children.
core::Status forbid_new_privileges();
// The user with a primary group that no other process has; its old one becomes a supplementary group. The
// kernel lets a process read the environment, memory and root of another only if user and group are both
// equal, and tasks that see the host's processes share their user with other tasks. `unique`: a process id.
Identity with_own_group(Identity user, int unique);
// Sets the groups and then the user. This cannot be undone.
core::Status become(const Identity& user);
// The same for an isolated task. A user other than root keeps `ambient`, as far as the bounding set has them.
core::Status become_with_capabilities(const Identity& user, std::uint64_t ambient);

}  // namespace agent::client
