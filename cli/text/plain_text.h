// SPDX-License-Identifier: MPL-2.0
// Makes text from others safe to print. A job's name, for example, must not be able to move the cursor or add
// rows to a table: control characters are shown as escapes, "\n" or "\u001b".
#pragma once

#include <string>
#include <string_view>

namespace cli {

// For text of several lines: line breaks and tabs are kept.
std::string plain_lines(std::string_view text);
// For one cell or word: all control characters are escaped.
std::string plain_word(std::string_view text);

// For JSON text. With `shown`, strings decoded from the result contain visible escapes instead of control
// characters. Without it, the result decodes to the same values, but contains no raw control characters.
std::string plain_json(std::string_view json, bool shown);

}  // namespace cli
