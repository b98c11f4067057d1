// SPDX-License-Identifier: MPL-2.0
// Finds the agent on this machine by a folder that it keeps open. It needs no server and no token: whoever
// may write to the agent's state and signal it is that machine's operator.
#pragma once

#include <sys/types.h>

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/result.h"

namespace cli {

struct LocalAgent {
  pid_t pid = 0;
  std::filesystem::path folder;
};

// `state_dir`: the directory that has the folder; empty: any. Errc::not_found has no text.
core::Result<LocalAgent> find_local_agent(std::string_view folder, const std::string& state_dir);
// Makes it read its configuration and its permissions again.
core::Status reload_local_agent(const LocalAgent& agent);

// Empty if it cannot be read.
std::vector<std::filesystem::path> entries_of_folder(const std::filesystem::path& folder);

}  // namespace cli
