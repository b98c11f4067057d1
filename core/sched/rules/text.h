// SPDX-License-Identifier: MPL-2.0
// Parses the texts in constraints: numbers, booleans, patterns.
#pragma once

#include <optional>
#include <string_view>

namespace core::sched {

// A decimal number that is all of `text`.
std::optional<double> parse_number(std::string_view text);
// "1", "t", "true" and the like, as Go reads a boolean; nothing for other text.
std::optional<bool> parse_bool(std::string_view text);
// Whether `pattern` matches all of `text`. A '*' stands for any run of characters.
bool glob_match(std::string_view pattern, std::string_view text);

}  // namespace core::sched
