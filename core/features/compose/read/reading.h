// SPDX-License-Identifier: MPL-2.0
// What all steps of reading one project share: the warnings, and how much of the limits is used.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "core/features/compose/read/project.h"

namespace core::compose {

class Reading {
 public:
  // Counts values and bytes against the limits. Call it before they are made.
  Status spend(std::size_t values, std::size_t bytes, const Place& place, std::string_view path);
  // The same for a copy of `node`.
  Status spend_on_copy(const Node& node, const Place& place, std::string_view path);

  void warn(const Place& place, std::string_view path, std::string_view what);
  // Warns once for each name.
  void warn_unset(const Place& place, std::string_view path, std::string_view variable);

  std::vector<std::string> warnings;
  std::vector<VariableUse> uses;
  // Variables are left as they are written, so a text with one cannot be converted.
  bool keeps_variables = false;

 private:
  std::size_t values_ = 0, bytes_ = 0;
  std::set<std::string, std::less<>> unset_;
};

// "services" and "web" give "services.web".
std::string member_path(std::string_view path, std::string_view key);
// "ports" and 0 give "ports[0]".
std::string element_path(std::string_view path, std::size_t index);

}  // namespace core::compose
