// SPDX-License-Identifier: MPL-2.0
// The results of a state machine, in the form that core/server takes.
#pragma once

#include <span>
#include <string>
#include <utility>

#include "core/server/applied.h"
#include "core/server/commands/command.h"
#include "store/state/state_machine.h"

namespace store::state {

// The same as the members of these names.
inline core::Result<core::server::Applied> advance(StateMachine& machine,
                                                   std::span<const raft::Entry> entries) {
  TRY(auto batch, machine.advance(entries));
  core::server::Applied out;
  out.entries.reserve(batch.applied.size());
  for (auto& applied : batch.applied) {
    const auto& entry = entries[out.entries.size()];
    core::server::Answer answer;
    answer.set_indexes(applied);
    answer.job_id = std::move(applied.found);
    answer.reverted_to = applied.reverted_to;
    out.entries.push_back({.id = applied.id,
                           .index = applied.index,
                           .outcome = std::move(applied.outcome),
                           .answer = std::move(answer),
                           .repeats = std::move(applied.repeats),
                           .type = applied.type,
                           .time = entry.time,
                           .payload = entry.payload});
  }
  out.changes = std::move(batch.changes);
  out.view = machine.view();
  out.applied = machine.applied().index;
  out.replaced = batch.replaced;
  return out;
}

inline core::server::Applied as_replaced(const StateMachine& machine) {
  return core::server::Applied{.entries = {},
                               .changes = {},
                               .view = machine.view(),
                               .applied = machine.applied().index,
                               .replaced = true};
}

inline core::Result<core::server::Applied> install(StateMachine& machine, const std::string& image) {
  TRY(machine.install(image));
  return as_replaced(machine);
}

inline core::Result<core::server::Applied> load(StateMachine& machine, Flag& stop) {
  TRY(machine.load(stop));
  return as_replaced(machine);
}

}  // namespace store::state
