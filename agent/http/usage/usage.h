// SPDX-License-Identifier: MPL-2.0
// The handlers of the routes for past resource usage (core/usage), and what they share.
#pragma once

#include "agent/http/api.h"
#include "core/usage/summary.h"

namespace agent::http {

core::Status node_usage(const Call& call);     // node_usage.cpp
core::Status job_usage(const Call& call);      // cluster_usage.cpp
core::Status cluster_usage(const Call& call);  // likewise

// From the parameters `since`, by default an hour ago, and `until`, by default now.
core::Result<core::usage::Range> usage_range(const Call& call);
// Removes the tasks and nodes that the asker may not read.
void keep_readable(core::usage::Report& report, const Asker& asker);

}  // namespace agent::http
