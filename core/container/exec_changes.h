// SPDX-License-Identifier: MPL-2.0
// How a further command in a container differs from the container's own process.
#pragma once

#include <string>
#include <vector>

#include "core/base/fields.h"

namespace core::container {

struct ExecChanges {
  std::string user = {}, work_dir = {};  // empty: the container's
  std::vector<std::string> env = {};     // NAME=value
  // The command is given to the image's ENTRYPOINT. If it has no words, it is the image's CMD.
  bool entrypoint = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("User", &ExecChanges::user);
    visit("WorkingDir", &ExecChanges::work_dir);
    visit("Env", &ExecChanges::env);
  }
  bool any() const { return !user.empty() || !work_dir.empty() || !env.empty() || entrypoint; }
};

// The words of a command with ExecChanges::entrypoint.
inline std::vector<std::string> with_entrypoint(std::vector<std::string> entrypoint,
                                                const std::vector<std::string>& cmd,
                                                const std::vector<std::string>& words) {
  const auto& rest = words.empty() ? cmd : words;
  entrypoint.insert(entrypoint.end(), rest.begin(), rest.end());
  return entrypoint;
}

}  // namespace core::container
