// SPDX-License-Identifier: MPL-2.0
// How `cluster init`, `join` and `doctor` try the programs of a host.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/base/result.h"

namespace core::client {

struct ProgramTrial {
  std::vector<std::string> command;
  std::string need;  // a clause that says what needs the program, and in which version
  std::string input = {};
  bool (*accepts)(std::string_view output) = nullptr;  // null: any output

  Status judge(int exit_code, std::string_view output) const;
};

// An agent that is not root has no networks and runs no containers itself.
std::vector<ProgramTrial> program_trials(bool as_root);

}  // namespace core::client
