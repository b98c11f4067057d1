// SPDX-License-Identifier: MPL-2.0
// The file in which a server notes when it last knew a leader (core/features/alerts/outage_watch.h).
#pragma once

#include <optional>

#include "core/base/time.h"
#include "store/env.h"

namespace agent::server {

// Unset if the file is missing or damaged.
std::optional<core::WallTime> read_leader_mark(store::Env& env, const std::string& directory);
// A time that is not set removes the file.
core::Status write_leader_mark(store::Env& env, const std::string& directory, core::WallTime at);

}  // namespace agent::server
