// SPDX-License-Identifier: MPL-2.0
// Searches text that a user chose for a part that a user chose. std::string::find takes the product of their
// lengths in the worst case; memmem takes their sum.
#pragma once

#include <cstring>
#include <string_view>

namespace core {

// As text.find(part, from).
inline std::size_t find_text(std::string_view text, std::string_view part, std::size_t from = 0) {
  if (from > text.size() || part.size() > text.size() - from) return text.npos;
  if (part.empty()) return from;
  const auto* found = ::memmem(text.data() + from, text.size() - from, part.data(), part.size());
  return found == nullptr ? text.npos
                          : static_cast<std::size_t>(static_cast<const char*>(found) - text.data());
}

}  // namespace core
