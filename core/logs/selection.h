// SPDX-License-Identifier: MPL-2.0
// Which lines of one stream a reader wants.
#pragma once

#include <deque>
#include <functional>
#include <optional>
#include <vector>

#include "core/logs/merge.h"

namespace core::logs {

struct Selection {
  WallTime since = {}, until = {};                       // not set: no bound
  std::optional<std::uint64_t> tail = {};                // the number of last lines, of those up to `until`
  std::function<bool(const std::string&)> matches = {};  // empty: all lines
  std::uint64_t before = 0, after = 0;                   // lines around one that matches

  bool is_past(WallTime time) const { return until.set() && time > until; }
};

// Passes on the lines that match, and those around them, each once and in their order.
class ContextLines {
 public:
  void add(const Selection& selection, Line line, bool matches, std::vector<Line>& out);

 private:
  std::deque<Line> held_;
  std::uint64_t after_left_ = 0;
};

}  // namespace core::logs
