// SPDX-License-Identifier: MPL-2.0
// Where the cluster stores the values of a project's `.env`: in ordinary variables of the project's
// namespace, with one item for each value. ReadOptions::stored says how they are used.
#pragma once

#include <string>
#include <string_view>

namespace core::compose {

// A project's name has only characters that a variable's path may have.
inline std::string env_variable(std::string_view project) {
  return "compose/" + std::string(project) + "/env";
}
// The values for previews of branches, which never get those of env_variable().
inline std::string preview_env_variable(std::string_view project) {
  return "compose/" + std::string(project) + "/preview-env";
}

}  // namespace core::compose
