// SPDX-License-Identifier: MPL-2.0
// What commands print about moves of host volumes.
#pragma once

#include <map>
#include <string>

#include "cli/call.h"
#include "core/features/volumes/model/volume_move.h"

namespace cli {

// Prints a line whenever a move off the node reaches another stage. It is only advice, so errors are ignored.
class MovesOffNode {
 public:
  explicit MovesOffNode(std::string node) : node_(std::move(node)) {}
  void show(const Call& call);
  bool any() const { return !shown_.empty(); }

 private:
  std::string node_;
  bool first_ = true;
  std::map<std::string, core::model::MoveStage> shown_;  // by the move's id
};

}  // namespace cli
