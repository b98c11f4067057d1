// SPDX-License-Identifier: MPL-2.0
// Splits a command line into words.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/base/result.h"

namespace core {

// 'a "b c"' -> a, b c. Quotes and backslashes work like in a shell; nothing is expanded.
Result<std::vector<std::string>> split_shell_words(std::string_view line);

}  // namespace core
