// SPDX-License-Identifier: MPL-2.0
// Text as files and requests bring it: with a byte-order mark in front, and with bytes that are not UTF-8.
#pragma once

#include <string>
#include <string_view>

namespace core::utf8 {

// Replaces bytes that are not UTF-8: U+FFFD.
inline constexpr std::string_view kReplacement = "\xEF\xBF\xBD";

// The size in bytes of the character that begins at `text[at]`, or 0 if there is no valid one: shortest
// forms only, no surrogates, nothing above U+10FFFF.
std::size_t character_size(std::string_view text, std::size_t at);
// The offset of the first byte that is not UTF-8 (overlong forms and surrogates included), or npos.
std::size_t find_invalid(std::string_view text);
// Every byte that is not UTF-8 becomes U+FFFD, as Go reads JSON.
std::string repaired(std::string_view text);
// The text without the byte-order mark that some editors put in front of UTF-8.
std::string_view without_mark(std::string_view text);

// Removes the byte-order mark and turns "\r\n" into "\n": a script that was saved on Windows would not run
// otherwise.
std::string unix_text(std::string_view text);

}  // namespace core::utf8
