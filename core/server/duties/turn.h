// SPDX-License-Identifier: MPL-2.0
// One look of the leader at a procedure that is under way.
#pragma once

#include <map>
#include <optional>

#include "core/raft/raft.h"
#include "core/server/commands/commands.h"

namespace core::server {

struct Turn {
  using Conditions = std::map<std::string_view, Instant>;

  const model::Record& record;
  Setting& s;
  const raft::StatusReport& raft;
  Instant now;
  Duration in_stage;  // as far as this leader has seen
  const Conditions& before;
  Conditions seen = {};

  // For how long each look has noted this condition. `condition` must be a literal.
  Duration lasts(std::string_view condition) {
    const auto known = before.find(condition);
    return now - (seen[condition] = known == before.end() ? now : known->second);
  }
};

// Nothing, by default.
struct NextStep {
  std::optional<model::Event> event = {};
  Duration look_again = 1s;
  bool awaits_allocs = false;  // look again when one changes
  std::optional<ServerId> take_vote = {};
  bool hand_over = false;
};

}  // namespace core::server
