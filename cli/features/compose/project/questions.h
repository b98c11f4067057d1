// SPDX-License-Identifier: MPL-2.0
// The warnings and questions of a command that may plan several times. Each comes only once.
#pragma once

#include <set>

#include "cli/call.h"

namespace cli::project {

class Questions {
 public:
  Questions() = default;
  explicit Questions(bool asks) : asks_(asks) {}

  bool asks() const { return asks_; }
  void warn(const Call& call, const std::string& warning);
  // Warns, and asks if the command may ask. Errc::rejected if the user does not agree.
  core::Status confirm(const Call& call, const std::vector<std::string>& warnings, std::string_view question);

 private:
  bool asks_ = false;
  std::set<std::string> said_;
};

}  // namespace cli::project
