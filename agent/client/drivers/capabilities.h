// SPDX-License-Identifier: MPL-2.0
// Linux capabilities by name, and the set that an isolated task may have.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "core/base/result.h"

namespace agent::client {

// The default set for isolated tasks. It does not include mknod: with device files inside its root, a task
// could access the host's disks.
const std::vector<std::string>& default_capabilities();
// Returns (allowed defaults - drop) + add, as bits. Names are accepted in any case, with or without "CAP_";
// "all" means all capabilities. Errc::denied: "driver does not allow the following capabilities: ...".
core::Result<std::uint64_t> capability_set(const std::vector<std::string>& allowed,
                                           const std::vector<std::string>& add,
                                           const std::vector<std::string>& drop);

// Those of `set` that a user other than root gets. Most capabilities lead to root, so beyond a few harmless
// ones the operator's `allowed` must be "all", or name what the job names in `add`.
core::Result<std::uint64_t> ambient_capabilities(std::uint64_t set, const std::vector<std::string>& allowed,
                                                 const std::vector<std::string>& add);
// The names in `add` that are not in `ambient`; empty if there is none.
std::string withheld_capabilities(std::uint64_t ambient, const std::vector<std::string>& add);

// A container's set by the rules of Docker, as "CAP_CHOWN", without those that the agent cannot have.
core::Result<std::vector<std::string>> container_capabilities(const std::vector<std::string>& add,
                                                              const std::vector<std::string>& drop);
// Those of that set that the kernel has and the agent cannot have, as "sys_time, sys_boot"; empty if none.
std::string lost_capabilities(const std::vector<std::string>& add, const std::vector<std::string>& drop);

}  // namespace agent::client
