// SPDX-License-Identifier: MPL-2.0
// Suggests a known word for a mistyped one.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

namespace cli {

// The known word with the smallest edit distance (insertions, deletions, substitutions, transpositions). No
// value if none is close enough.
std::optional<std::string_view> nearest(std::string_view typed, const std::vector<std::string_view>& known);

}  // namespace cli
