// SPDX-License-Identifier: MPL-2.0
// Converts source text to the text that it stands for: escapes in quoted strings, indentation of heredocs.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace core::hcl {

// REQUIRES: c is at most U+10FFFF.
void append_utf8(std::string& out, std::uint32_t c);
// Resolves the escape whose backslash is rest[0]; returns its number of characters. A backslash that starts
// no valid escape is kept: the first job files wrote regular expressions without doubled backslashes. `json`
// adds JSON's escapes.
std::size_t append_escape(std::string& out, std::string_view rest, bool json);
// Resolves all escapes in the inside of a string.
std::string unescape(std::string_view raw, bool json);
// Likewise for HCL1, which keeps interpolations exactly as written, with the escapes in them.
std::string unescape_around_interpolations(std::string_view raw);

// The smallest indentation of all lines that are not blank.
std::size_t common_indent(std::string_view lines);
// Whether only white space is left from `at` to the line's end. Such a line keeps its indentation.
bool is_blank_line(std::string_view text, std::size_t at);
std::string without_indent(std::string_view lines, std::size_t indent);

}  // namespace core::hcl
