// SPDX-License-Identifier: MPL-2.0
// Conversion to upper and lower case for the Latin, Greek, Cyrillic and Armenian alphabets, by code point.
// Other characters stay as they are.
#pragma once

#include <string>
#include <string_view>

namespace core::hcl {

std::string to_upper(std::string_view text);
std::string to_lower(std::string_view text);
// Converts the first letter of every word to upper case; a word consists of letters, digits and underscores.
std::string to_title(std::string_view text);

}  // namespace core::hcl
