// SPDX-License-Identifier: MPL-2.0
// The state that all steps of reading one project share: the warnings, and the usage that counts against the
// limits.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/features/compose/read/project.h"

namespace core::compose {

class Reading {
 public:
  // Counts values and bytes against the limits. Call it before allocating them.
  Status spend(std::size_t values, std::size_t bytes, const Place& place, std::string_view path);
  // The same for a copy of `node`.
  Status spend_on_copy(const Node& node, const Place& place, std::string_view path);

  void warn(const Place& place, std::string_view path, std::string_view what);
  // Warns once for each name.
  void warn_unset(const Place& place, std::string_view path, std::string_view variable);

  std::vector<std::string> warnings;
  std::vector<VariableUse> uses;
  // True if interpolation is off. A string that contains a variable then cannot be converted to its long form
  // or type.
  bool keeps_variables = false;
  bool tolerates_unset = false;                  // `${NAME:?}` without a value is empty, and no error
  std::set<std::string, std::less<>> looked_up;  // the names of variables, set or not

 private:
  std::size_t values_ = 0, bytes_ = 0;
  std::set<std::string, std::less<>> unset_;
};

// "services" and "web" give "services.web".
std::string member_path(std::string_view path, std::string_view key);
// "ports" and 0 give "ports[0]".
std::string element_path(std::string_view path, std::size_t index);

}  // namespace core::compose
