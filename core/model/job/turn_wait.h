// SPDX-License-Identifier: MPL-2.0
// How an evaluation's `waits_for` says that a group waits for its turn (core/sched/reconcile/turns.h).
#pragma once

#include "core/model/job/depends_on.h"

namespace core::model {

inline constexpr std::string_view kTurnWaitEnd = ":healthy (one at a time)";

inline std::string turn_wait(const std::string& sibling) {
  return std::string(kGroupWait) + sibling + std::string(kTurnWaitEnd);
}

inline bool is_turn_wait(std::string_view text) {
  return is_group_wait(text) && text.ends_with(kTurnWaitEnd);
}

// The group and the state that a text of `waits_for` names. Unset if it is about another job.
inline std::optional<Dependency> read_group_wait(std::string_view text) {
  if (!is_group_wait(text)) return std::nullopt;
  const bool turn = is_turn_wait(text);
  text.remove_prefix(kGroupWait.size());
  if (!turn) return read_dependency(text);
  text.remove_suffix(kTurnWaitEnd.size());
  return Dependency{std::string(text), GroupState::healthy};
}

}  // namespace core::model
