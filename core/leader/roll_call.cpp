// SPDX-License-Identifier: MPL-2.0
#include "core/leader/roll_call.h"

#include <algorithm>

#include "core/model/settings/restore_roll.h"
#include "core/model/stored_record.h"

namespace core::leader {
namespace {

// Each write stores the whole list of nodes.
constexpr Duration kRollWritesApart = std::chrono::milliseconds(250);

}  // namespace

void RollCall::rebuild(const model::StateView& view, Instant now) {
  *this = {};
  const auto record = view.record(model::kRestoreRollRecord);
  if (!record) return;
  epoch_ = record->create_index;
  gathered_at_ = now + kGathering;
  agenda.look_by(Whole::all, now);
}

void RollCall::on_heartbeat(const model::StateView& view, const NodeId& node, Index settled, Instant now) {
  if (epoch_ == Index{} || !model::is_awaited_after_restore(view, node)) return;
  if (settled != epoch_) {
    released_.erase(node);
    return;
  }
  released_.insert(node);
  agenda.look_by(Whole::all, now);
}

std::optional<model::RestoreRollCalled> RollCall::advance(const model::StateView& view, Instant now) {
  if (const auto due = next_deadline(); !due || now < *due) return std::nullopt;
  const auto record = view.record(model::kRestoreRollRecord);
  const auto* roll = record ? model::contents_of<model::RestoreRoll>(*record) : nullptr;
  if (roll == nullptr) {
    *this = {};
    return std::nullopt;
  }
  if (!roll->gathering) gathered_at_.reset();
  std::erase_if(released_, [&](const NodeId& node) { return !roll->awaited.contains(node); });
  model::RestoreRollCalled event{.epoch = epoch_,
                                 .released = {released_.begin(), released_.end()},
                                 .gathered = gathered_at_ && *gathered_at_ <= now};
  agenda.erase(Whole::all);
  if (gathered_at_ && !event.gathered) agenda.look_by(Whole::all, *gathered_at_);
  if (event.released.empty() && !event.gathered && !roll->over()) return std::nullopt;
  not_before_ = now + kRollWritesApart;
  agenda.await_outcome(Whole::all);
  return event;
}

std::optional<Instant> RollCall::next_deadline() const {
  const auto due = agenda.next();
  return due ? std::optional(std::max(*due, not_before_)) : std::nullopt;
}

}  // namespace core::leader
