// SPDX-License-Identifier: MPL-2.0
// One side of a constraint: plain text, or a property of the node ("${attr.kernel.name}"), parsed once and
// looked up on many nodes.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "core/model/node/node.h"

namespace core::sched {

class Target {
 public:
  // Reads "${attr.NAME}", "${meta.NAME}", "${node.unique.id}", "${node.unique.name}", "${node.datacenter}",
  // "${node.class}", "${node.pool}", and v0.1.2's "$attr.NAME" form of these. Other text is literal.
  explicit Target(std::string_view text);

  // Unset if the node does not have it, or the text is an unknown variable.
  std::optional<std::string_view> on(const model::Node& node) const;
  // Plain text: the same on every node, and always set.
  bool plain() const { return kind_ == Kind::text; }
  // May differ between nodes of one computed class.
  bool unique() const;

 private:
  enum class Kind { text, attribute, meta, id, name, datacenter, node_class, node_pool, unknown };
  Kind kind_ = Kind::text;
  std::string text_;
  std::vector<std::string> keys_;  // of an attribute: its name, and what other releases call it
};

}  // namespace core::sched
