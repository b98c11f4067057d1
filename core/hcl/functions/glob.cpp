// SPDX-License-Identifier: MPL-2.0
#include "core/hcl/functions/glob.h"

#include <string>

#include "core/base/limits.h"

namespace core::hcl {
namespace {

// The offset after the "]" of the set at the start of `pattern`; npos if it is not closed.
std::size_t set_end(std::string_view pattern) {
  const auto first = pattern.starts_with("[^") || pattern.starts_with("[!") ? 2 : 1;
  const auto close = pattern.find(']', static_cast<std::size_t>(first) + 1);
  return close == std::string_view::npos ? close : close + 1;
}

bool in_set(std::string_view set, char c) {  // `set` is the text between the brackets
  const bool others = set.starts_with('^') || set.starts_with('!');
  if (others) set.remove_prefix(1);
  bool found = false;
  for (std::size_t i = 0; i < set.size(); ++i) {
    const bool range = i + 2 < set.size() && set[i + 1] == '-';
    found = found || (range ? set[i] <= c && c <= set[i + 2] : set[i] == c);
    if (range) i += 2;
  }
  return found != others;
}

class Matcher {
 public:
  bool run(std::string_view pattern, std::string_view path) {
    if (++steps_ > limits::kGlobStepsMax) return false;
    if (pattern.empty()) return path.empty();
    if (pattern.starts_with("**/") && run(pattern.substr(3), path)) return true;
    if (pattern.starts_with("**")) return any(pattern.substr(2), path, true);
    switch (pattern.front()) {
      case '*':
        return any(pattern.substr(1), path, false);
      case '{':
        return alternatives(pattern, path);
      case '[': {
        const auto end = set_end(pattern);
        if (end == std::string_view::npos || path.empty() || path.front() == '/') return false;
        return in_set(pattern.substr(1, end - 2), path.front()) && run(pattern.substr(end), path.substr(1));
      }
      case '?':
        return !path.empty() && path.front() != '/' && run(pattern.substr(1), path.substr(1));
      case '\\':
        if (pattern.size() > 1) pattern.remove_prefix(1);
        [[fallthrough]];
      default:
        return !path.empty() && pattern.front() == path.front() && run(pattern.substr(1), path.substr(1));
    }
  }

 private:
  bool any(std::string_view rest, std::string_view path, bool across) {
    for (std::size_t taken = 0;; ++taken) {
      if (run(rest, path.substr(taken))) return true;
      if (taken == path.size() || (!across && path[taken] == '/')) return false;
    }
  }

  bool alternatives(std::string_view pattern, std::string_view path) {
    const auto close = pattern.find('}');
    if (close == std::string_view::npos) return false;
    const auto rest = pattern.substr(close + 1);
    for (auto choices = pattern.substr(1, close - 1);;) {
      const auto comma = choices.find(',');
      if (run(std::string(choices.substr(0, comma)).append(rest), path)) return true;
      if (comma == std::string_view::npos) return false;
      choices.remove_prefix(comma + 1);
    }
  }

  int steps_ = 0;
};

}  // namespace

bool path_matches(std::string_view pattern, std::string_view path) { return Matcher().run(pattern, path); }

}  // namespace core::hcl
