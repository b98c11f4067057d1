// SPDX-License-Identifier: MPL-2.0
// Confines a process that downloads artifacts or images for a job. Call these in a child; they cannot be
// undone.
#pragma once

#include "agent/client/executor/wire.h"
#include "core/base/time.h"

namespace agent::client {

// A user that owns nothing. Debian reserves the number.
inline constexpr std::uint32_t kUnprivilegedId = 65529;

// The agent's variables for programs, proxies and certificates; others may contain secrets.
std::vector<std::string> fetching_environment();

// Makes the empty directory the root, with the system's programs, settings and CA certificates read-only in
// it.
core::Status enter_fetching_root(const std::string& directory, const std::vector<Bind>& more);

// Also lets the process end with `parent`, and after `time` unless that is zero.
core::Status give_up_rights(const std::optional<Identity>& user, int parent, core::Duration time,
                            std::uint64_t capabilities = 0);

}  // namespace agent::client
