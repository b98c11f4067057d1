// SPDX-License-Identifier: MPL-2.0
#include "cli/alloc/escape.h"

namespace cli {

std::string Escape::take(std::string_view typed) {
  std::string out;
  for (const char c : typed) {
    if (escaped_ && c == '.') left_ = true;
    if (left_) return out;
    if (escaped_ && c != character_) out += character_;
    const bool begins_escape = !escaped_ && begins_ && character_ != 0 && c == character_;
    escaped_ = begins_escape;
    if (begins_escape) continue;
    out += c;
    begins_ = c == '\r' || c == '\n';
  }
  return out;
}

}  // namespace cli
