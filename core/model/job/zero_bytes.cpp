// SPDX-License-Identifier: MPL-2.0
#include "core/model/job/zero_bytes.h"

namespace core::model {
namespace {

// Each has_zero() leaves in `path` the way from the value to its first zero byte.
bool has_zero(const std::string& text, std::string&) { return text.find('\0') != std::string::npos; }

// In JSON a zero byte is \u0000. An odd number of backslashes in front makes it an escaped backslash and the
// text "u0000".
bool has_zero(const json::Raw& raw, std::string&) {
  constexpr std::string_view kZero = "\\u0000";
  for (auto at = raw.text.find(kZero); at != std::string::npos; at = raw.text.find(kZero, at + 1)) {
    std::size_t backslashes = 0;
    while (backslashes < at && raw.text[at - backslashes - 1] == '\\') ++backslashes;
    if (backslashes % 2 == 0) return true;
  }
  return false;
}

template <class E>
bool has_zero(const Keyword<E>& word, std::string& path) {
  return has_zero(word.text(), path);
}
template <class T>
bool has_zero(const Verbatim<T>& member, std::string& path) {
  return has_zero(member.raw(), path);
}

bool found_in(std::string_view name, std::string& path) {
  if (!path.empty() && !path.starts_with('[')) path.insert(0, ".");
  path.insert(0, name);
  return true;
}

template <class T>
bool has_zero(const T& value, std::string& path) {
  bool found = false;
  if constexpr (HasFields<T>) {
    each_field(value, [&](const char* name, const auto& inner) {
      if (!found && has_zero(inner, path)) found = found_in(name, path);
    });
  } else if constexpr (requires { typename T::mapped_type; }) {
    for (const auto& [key, inner] : value)
      if (has_zero(key, path) || has_zero(inner, path)) return found_in(key, path);
  } else if constexpr (requires { value.has_value(); }) {
    found = value && has_zero(*value, path);
  } else if constexpr (requires { value.data(); }) {
    for (std::size_t i = 0; i < value.size(); ++i)
      if (has_zero(value[i], path)) return found_in("[" + std::to_string(i) + "]", path);
  }
  return found;
}

template <class T>
std::string path_to_zero(const T& value) {
  std::string path;
  has_zero(value, path);
  return path;
}

}  // namespace

std::string zero_byte_in(const Task& task) { return path_to_zero(task); }
std::string zero_byte_in(const std::map<std::string, std::string>& texts) { return path_to_zero(texts); }

}  // namespace core::model
