// SPDX-License-Identifier: MPL-2.0
// The record of a container's exit in the task's control directory.
//
// A container is removed before its end is reported, and with it the engine's own record. If the agent is
// killed in between, the next one reads this record instead of taking the task for lost and running it again.
#pragma once

#include <optional>

#include "agent/client/driver.h"

namespace agent::client::docker {

core::Status keep_end(const TaskSpec& spec, const core::client::ExitResult& result);
// Empty unless there is a record of this very run of the task.
std::optional<core::client::ExitResult> kept_end(const TaskSpec& spec);

}  // namespace agent::client::docker
