// SPDX-License-Identifier: MPL-2.0
// The URLs at which the ingress serves a job.
#pragma once

#include <string>
#include <vector>

#include "cli/call.h"
#include "core/model/job/job.h"

namespace cli {

// Each with what keeps it from working, in parentheses. None if the job asks for no ingress, or the servers
// do not say.
std::vector<std::string> job_urls(const Call& call, const core::model::Job& job);

}  // namespace cli
