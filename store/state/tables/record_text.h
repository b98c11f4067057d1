// SPDX-License-Identifier: MPL-2.0
// SQL expressions that read the JSON of records as text. SQLite 3.40 refuses JSON functions in the views of
// an untrusted schema.
#pragma once

#include <format>
#include <string>
#include <string_view>

namespace store::state {

// NULL if the text does not have `start`.
inline std::string text_after(const std::string& text, std::string_view start) {
  return std::format("substr({0}, nullif(instr({0}, '{1}'), 0) + {2})", text, start, start.size());
}

// The first member of that name; NULL if there is none.
inline std::string string_member(const std::string& text, std::string_view name) {
  return std::format(R"(substr({0}, 1, instr({0}, '"') - 1))",
                     text_after(text, std::format(R"("{}":")", name)));
}

}  // namespace store::state
