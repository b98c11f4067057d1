// SPDX-License-Identifier: MPL-2.0
// Case, blanks and separators in ASCII text. Other bytes stay as they are.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace core::ascii {

constexpr char lower(char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c; }
std::string lower(std::string_view text);
// Equal but for case.
bool same_word(std::string_view a, std::string_view b);

inline constexpr std::string_view kBlanks = " \t\r\n";
// Without the characters of `set` at both ends.
std::string_view trim(std::string_view text, std::string_view set = kBlanks);
// The pieces between separators, empty ones too: empty text is one empty piece.
std::vector<std::string_view> split(std::string_view text, char separator);
// The pieces between runs of `separators`; none is empty.
std::vector<std::string_view> fields(std::string_view text, std::string_view separators = kBlanks);

}  // namespace core::ascii
