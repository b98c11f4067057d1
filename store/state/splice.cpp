// SPDX-License-Identifier: MPL-2.0
#include "store/state/splice.h"

#include <algorithm>

#include "core/base/assert.h"

namespace store::state {
namespace {

// The offset after the string that starts at `from`.
std::size_t string_end(std::string_view json, std::size_t from) {
  ASSERT(json[from] == '"');
  for (std::size_t i = from + 1; i < json.size(); ++i) {
    if (json[i] == '\\')
      ++i;
    else if (json[i] == '"')
      return i + 1;
  }
  UNREACHABLE();
}

// The offset after the value that starts at `from`: that of the comma or bracket that follows it.
std::size_t value_end(std::string_view json, std::size_t from) {
  std::size_t depth = 0;
  for (std::size_t i = from; i < json.size();) {
    const char c = json[i];
    if (c == '"') {
      i = string_end(json, i);
      continue;
    }
    if (depth == 0 && (c == ',' || c == '}' || c == ']')) return i;
    if (c == '{' || c == '[') ++depth;
    if (c == '}' || c == ']') --depth;
    ++i;
  }
  UNREACHABLE();
}

}  // namespace

std::string without(std::string_view object, std::initializer_list<std::string_view> names) {
  ASSERT(object.size() >= 2 && object.front() == '{' && object.back() == '}');
  std::string out = "{";
  out.reserve(object.size());
  for (std::size_t at = 1; at < object.size() - 1;) {
    const auto name_end = string_end(object, at);
    const auto name = object.substr(at + 1, name_end - at - 2);
    ASSERT(object[name_end] == ':');
    const auto end = value_end(object, name_end + 1);
    if (std::find(names.begin(), names.end(), name) == names.end()) {
      if (out.size() > 1) out += ',';
      out.append(object.substr(at, end - at));
    }
    at = object[end] == ',' ? end + 1 : end;
  }
  out += '}';
  return out;
}

}  // namespace store::state
