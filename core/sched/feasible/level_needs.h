// SPDX-License-Identifier: MPL-2.0
// Keeps a task group off nodes whose release cannot run it: such a client would ignore what it does not know.
#pragma once

#include <optional>
#include <string>

#include "core/model/log/needed_level.h"
#include "core/model/view.h"

namespace core::sched {

class LevelNeeds {
 public:
  // Both references must outlive the object.
  LevelNeeds(const model::Job& job, const model::TaskGroup& group) : job_(job), group_(group) {}

  // Null if the node can run the group. Nodes of one computed class have the same level.
  const std::string* refusal(const model::Node& node);

 private:
  const model::Job& job_;
  const model::TaskGroup& group_;
  std::optional<model::NeededLevel> needed_;  // found when the first node of an earlier release comes up
  std::string refusal_;
};

}  // namespace core::sched
