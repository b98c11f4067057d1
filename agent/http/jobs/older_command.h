// SPDX-License-Identifier: MPL-2.0
// Keeps a command of the last release from stripping a job: see core/model/log/stripped_job.h.
#pragma once

#include <functional>

#include "agent/http/api.h"

namespace agent::http {

// Calls `then`, or answers the call with the refusal.
void unless_stripped(const Call& call, const core::server::RegisterJob& command, std::function<void()> then);

}  // namespace agent::http
