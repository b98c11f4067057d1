// SPDX-License-Identifier: MPL-2.0
// Nodes send the last lines of each stream: of stdout and of stderr, and of each allocation that a container
// has had. `logs -tail` prints the last lines of each container, as Docker does.
#pragma once

#include <set>
#include <tuple>
#include <vector>

#include "cli/features/compose/stack.h"
#include "core/logs/merge.h"

namespace cli::compose {

class SurplusLines {
 public:
  // `lines`: the oldest first. If a service has `containers`, all lines of its other numbers are surplus.
  SurplusLines(const std::vector<core::logs::Line>& lines, const std::vector<Container>& containers,
               std::size_t tail);
  // Whether the line is surplus. Each one is so only once, since a container may repeat a line.
  bool take(const core::logs::Line& line);

 private:
  using Key = std::tuple<std::string, std::string, bool, core::WallTime, std::string>;
  static Key key_of(const core::logs::Line& line);

  std::multiset<Key> surplus_;
};

}  // namespace cli::compose
