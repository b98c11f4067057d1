// SPDX-License-Identifier: MPL-2.0
// Parses integers. The whole text must be digits (with a minus for signed types) and fit the type;
// otherwise the result is nullopt.
#pragma once

#include <charconv>
#include <concepts>
#include <optional>
#include <string_view>
#include <system_error>

namespace core {

template <std::integral T>
std::optional<T> parse_integer(std::string_view text) {
  T value{};
  const auto [end, problem] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (problem != std::errc{} || end != text.data() + text.size()) return std::nullopt;
  return value;
}

}  // namespace core
