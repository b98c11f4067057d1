// SPDX-License-Identifier: MPL-2.0
#include "core/server/procedures/runner.h"

#include "core/procedures/adapters.h"
#include "core/server/procedures/kinds.h"

namespace core::server {

namespace {

// Allocations change in bursts.
constexpr Duration kAllocsGathered = 20ms;

}  // namespace

void ProcedureRunner::rebuild(const model::StateView& view, Instant now) {
  *this = ProcedureRunner();
  procedures::each_procedure_record(view, [&](const model::RecordPtr& record) {
    if (procedures::active_in(*record)) agenda.look_by(key(*record), now);
  });
}

void ProcedureRunner::on_change(const model::Change& change, Instant now) {
  if (!awaiting_allocs_.empty() && change.fact.get_if<model::AllocChanged>() != nullptr)
    for (const auto& subject : std::exchange(awaiting_allocs_, {}))
      agenda.look_by(subject, now + kAllocsGathered);
  const auto* changed = change.fact.get_if<model::RecordChanged>();
  if (changed != nullptr && procedures::may_have_procedures(*changed->record))
    agenda.look_by(key(*changed->record), now);
}

ProcedureRunner::Actions ProcedureRunner::advance(const raft::StatusReport& raft, Setting& s, Instant now) {
  Actions out;
  for (const auto& subject : agenda.take_due(now)) {
    const auto record = s.view.record(subject);
    const auto procedure = record ? procedures::active_in(*record) : std::nullopt;
    if (!procedure) {
      active_.erase(subject);
      continue;
    }
    auto& watched = active_[subject];
    if (watched.id != procedure->id || watched.stage != procedure->stage)
      watched = {procedure->id, procedure->stage, now};
    Turn turn{*record, s, raft, now, now - watched.since, watched.conditions};
    auto next = next_step(procedure->kind, turn);
    watched.conditions = std::move(turn.seen);
    if (next.event) out.proposals.push_back(std::move(*next.event));
    next.event ? agenda.await_outcome(subject) : agenda.look_by(subject, now + next.look_again);
    if (next.awaits_allocs) awaiting_allocs_.insert(subject);
    if (next.take_vote) out.take_vote = next.take_vote;
    out.hand_over |= next.hand_over;
  }
  // Otherwise two servers that are being removed could hand the leadership back and forth.
  if (out.take_vote) out.hand_over = false;
  return out;
}

}  // namespace core::server
