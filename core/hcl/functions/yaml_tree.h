// SPDX-License-Identifier: MPL-2.0
// Parses YAML with libyaml to a tree of nodes. The caller decides about the types of plain scalars.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "core/base/result.h"

namespace core::yaml {

struct Node {
  enum class Kind { scalar, list, map } kind = Kind::scalar;
  std::string text = {};
  bool plain = false;                   // a scalar without quotes or tag
  std::vector<std::size_t> parts = {};  // indexes of a list's elements, or of a map's keys and values in turn
};

// Nodes come after their parts, so the last node is the root; the result is empty if the text is. An alias
// refers to the node that it names, so a node may be part of several others.
Result<std::vector<Node>> parse(std::string_view text);

}  // namespace core::yaml
