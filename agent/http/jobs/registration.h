// SPDX-License-Identifier: MPL-2.0
// Registrations that are a part of a larger request.
#pragma once

#include <functional>

#include "agent/http/api.h"

namespace agent::http {

using OnRegistration = std::function<void(cs::RegisterJob, std::vector<std::string> warnings)>;
// Checks a body of PUT /v1/jobs as that route does, and calls `then` with the command, or answers the call
// with the error. REQUIRES: this agent is a server, and the asker is known.
void with_registration(const Call& call, core::json::Value body, OnRegistration then);

}  // namespace agent::http
