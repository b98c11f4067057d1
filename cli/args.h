// SPDX-License-Identifier: MPL-2.0
// Parses flags like Go programs: -x, --x, -x=v, -x v; a boolean takes a value only as -x=true; parsing stops
// at the first word that is not a flag, or after "--". Error messages are those of Go's flag package.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/result.h"

namespace cli {

class Flags {
 public:
  // Names are given without dashes. Each target must outlive parse(), and keeps its value if the flag is not
  // given.
  Flags& boolean(std::string_view name, bool& target);
  Flags& boolean(std::string_view name, std::function<void(bool)> set);
  Flags& text(std::string_view name, std::string& target);
  Flags& list(std::string_view name, std::vector<std::string>& target);     // may be repeated
  Flags& numbers(std::string_view name, std::vector<std::string>& target);  // a list of whole numbers
  // Calls `set` with the value; with "" for a boolean without one.
  Flags& custom(std::string_view name, bool takes_value, std::function<core::Status(const std::string&)> set);

  // Returns the words after the flags. Errc::invalid: "flag provided but not defined: -foo" and the like.
  core::Result<std::vector<std::string>> parse(const std::vector<std::string>& arguments) const;

 private:
  struct Flag {
    std::string name;
    bool takes_value;
    std::function<core::Status(const std::string&)> set;
  };
  std::vector<Flag> flags_;
};

}  // namespace cli
