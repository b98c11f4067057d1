// SPDX-License-Identifier: MPL-2.0
// Takes the steps of procedures as a leader does.
#pragma once

#include "core/server/procedures/runner.h"

namespace test {

// Calls `apply` for each event of a duty, and tells it that the event was applied.
template <class Agenda, class Apply>
void apply_proposals(const std::vector<core::model::Event>& events, Agenda& agenda, core::Instant now,
                     Apply apply) {
  for (const auto& event : events) apply(event);
  agenda.close_batch()(true, now);
}

// The events of a leader that has just been elected.
inline std::vector<core::model::Event> first_steps(core::server::Setting s) {
  core::server::ProcedureRunner runner;
  runner.rebuild(s.view, {});
  return runner.advance({}, s, {}).proposals;
}

}  // namespace test
