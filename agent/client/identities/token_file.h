// SPDX-License-Identifier: MPL-2.0
// Token files in a task's directory, readable only by the task's user.
#pragma once

#include <string>

#include "agent/client/driver.h"
#include "agent/client/templates/place.h"

namespace agent::client {

// The owner and mode for files that only the task can read. Errc::not_found: this host has no such user.
core::Result<Owner> token_owner(const core::model::Task& task);
// `path` is the path as the task sees it. Blocking.
core::Status write_token(const TaskDirs& dirs, const std::string& path, const std::string& token,
                         const core::model::Task& task);

}  // namespace agent::client
