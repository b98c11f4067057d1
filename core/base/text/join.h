// SPDX-License-Identifier: MPL-2.0
// The items of a range as one text.
#pragma once

#include <format>
#include <string>
#include <string_view>
#include <utility>

namespace core {

// Each item looks as std::format shows it.
template <class Range>
std::string join(const Range& items, std::string_view separator) {
  std::string out;
  for (std::string_view before; const auto& item : items) {
    out += std::exchange(before, separator);
    if constexpr (requires { std::string_view(item); })
      out += item;
    else
      out += std::format("{}", item);
  }
  return out;
}

}  // namespace core
