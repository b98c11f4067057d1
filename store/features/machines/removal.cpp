// SPDX-License-Identifier: MPL-2.0
// Removals of machines. A removal only moves forward, so an event that was proposed twice is refused.
#include "core/features/volumes/model/event_volume_moves.h"
#include "core/model/stored_record.h"
#include "store/features/machines/apply.h"

namespace store::state {
namespace {

std::optional<model::Removal> active_removal(const std::string& id, const Draft& draft) {
  const auto record = draft.record(model::removal_key(id));
  if (!record) return std::nullopt;
  auto removal = model::decode_record<model::Removal>(*record);
  return removal.ok() && removal->active() ? std::optional(std::move(*removal)) : std::nullopt;
}

bool may_advance(const model::Removal& removal, model::RemovalStage to, const Draft& draft) {
  using enum model::RemovalStage;
  if (to == done) return removal.stage == detaching;
  if (to != detaching) return to == stopped;
  const auto node = draft.node(removal.machine.node);
  return removal.stage == draining && (!node || node->eligibility != model::Eligibility::eligible);
}

}  // namespace

Status apply(model::RemovalStarted event, Draft& draft, Applied& applied) {
  auto& removal = event.removal;
  removal.stage = model::RemovalStage::draining;
  removal.changed = {draft.time()};
  if (const auto active = active_removal(removal.machine.id(), draft)) {
    removal.machine = active->machine;
    removal.force |= active->force;
    removal.stage = active->stage;
    removal.changed = active->changed;
  }
  if (event.drain && draft.node(removal.machine.node))
    TRY(apply(model::NodeDrainChanged{.node = removal.machine.node,
                                      .drain = event.drain,
                                      .mark_eligible = false,
                                      .event = "Node drain strategy set for its removal",
                                      .evals = std::move(event.evals),
                                      .meta = {},
                                      .moves = model::pack_moves(event.moves)},
              draft, applied));
  for (const auto& id : event.forgotten)
    if (const auto old = draft.record(model::removal_key(id)); old && !active_removal(id, draft))
      draft.remove(old);
  draft.put(model::to_record(removal));
  return core::ok_status();
}

Status apply(model::RemovalAdvanced event, Draft& draft, Applied& applied) {
  auto removal = active_removal(event.removal, draft);
  if (!removal || !may_advance(*removal, event.stage, draft))
    return core::Error{core::Errc::conflict, "the removal has changed meanwhile"};
  if (event.stage == model::RemovalStage::done && draft.node(removal->machine.node))
    TRY(apply(
        model::NodesDeregistered{
            .nodes = {removal->machine.node}, .evals = std::move(event.evals), .collected_by = ""},
        draft, applied));
  removal->stage = event.stage;
  removal->reason = std::move(event.reason);
  removal->changed = {draft.time()};
  draft.put(model::to_record(*removal));
  return core::ok_status();
}

}  // namespace store::state
