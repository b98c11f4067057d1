// SPDX-License-Identifier: MPL-2.0
// Says what groups of a job wait for, and how far the other jobs are.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "cli/api.h"

namespace cli {

using Waiting = std::map<std::string, std::vector<std::string>>;  // Evaluation::waits_for

// A line for each group: 'Task Group "web" waits for migrate:complete (running)'.
std::vector<std::string> waiting_lines(const Api& api, const std::string& ns, const Waiting& waiting);

}  // namespace cli
