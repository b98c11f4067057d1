// SPDX-License-Identifier: MPL-2.0
// The URLs at which the ingress serves a job.
#pragma once

#include <string>
#include <vector>

#include "cli/call.h"
#include "core/model/job/job.h"

namespace cli {

// A URL that does not work is followed by the reason in parentheses. Empty if the job requests no ingress, or
// if the servers do not report it.
std::vector<std::string> job_urls(const Call& call, const core::model::Job& job);

}  // namespace cli
