// SPDX-License-Identifier: MPL-2.0
// All pairs of a procedure's stage and a second action on its subject. Consecutive seeds take them in turn.
#pragma once

#include <array>
#include <vector>

#include "core/procedures/procedure.h"

namespace sim::fleet {

enum class Action {
  move,
  backup,
  restore,
  removal,
  deletion,
  undeletion,
  new_policy,
  cancel,
  old_snapshot,
  node_fault,
  leader_fault,
  failover
};
constexpr std::array<std::string_view, 12> words(Action) {
  return {"move",       "backup", "restore",      "removal",    "deletion",     "undeletion",
          "new policy", "cancel", "old snapshot", "node fault", "leader fault", "failover"};
}

struct Pair {
  core::procedures::Kind kind;
  std::string_view stage;
  Action second;

  bool needs_standby() const {
    return kind == core::procedures::Kind::failover || second == Action::failover;
  }
  std::string text() const {
    return std::string(core::to_word(second)) + " in the stage " + std::string(stage) + " of a " +
           std::string(core::to_word(kind));
  }
};

inline Pair pair_of(std::uint64_t seed) {
  using enum core::procedures::Kind;
  std::vector<Pair> all;
  for (std::size_t action = 0; action < words(Action{}).size(); ++action)
    for (const auto kind : {move, backup, restore, removal, failover})
      for (const auto& stage : core::procedures::stages_of(kind))
        if (!stage.next.empty()) all.push_back({kind, stage.name, static_cast<Action>(action)});
  return all[seed % all.size()];
}

}  // namespace sim::fleet
