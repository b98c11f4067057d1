// SPDX-License-Identifier: MPL-2.0
// Path patterns of fileset().
#pragma once

#include <string_view>

namespace core::hcl {

// `*` and `?` match within one component of the path, `**` across components, `[a-z]` one character of a set
// (`[^a-z]` one that is not in it), `{a,b}` one of several alternatives. A backslash escapes the next
// character.
bool path_matches(std::string_view pattern, std::string_view path);

}  // namespace core::hcl
