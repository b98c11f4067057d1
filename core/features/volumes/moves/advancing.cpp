// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/moves/advancing.h"

#include "core/model/settings/epochs.h"
#include "core/procedures/procedure.h"

#include <set>

namespace core::server {

std::vector<model::AllocPtr> users_of_move(const model::StateView& view, const model::VolumeMove& move) {
  auto allocs = view.pick_on(move.source, model::holds_room);
  std::erase_if(allocs, [&](const model::AllocPtr& alloc) { return !move.is_used_by(*alloc); });
  return allocs;
}

bool is_unmarked_user(const model::Allocation& alloc) {
  return !alloc.terminal() && !alloc.desired_transition.migrate.value_or(false);
}

model::VolumeMoveAdvanced advance_move(const model::VolumeMove& move, model::MoveStage to, Setting& s,
                                       std::string reason) {
  using enum model::MoveStage;
  ASSERT(procedures::may_follow(procedures::Kind::move, to_word(move.stage), to_word(to)));
  ASSERT(to > starting || !is_from_snapshot(move, s.view));
  model::VolumeMoveAdvanced event{
      .ns = move.ns, .id = move.id, .from = move.stage, .to = to, .reason = std::move(reason)};
  if (to == stopping)
    for (const auto& alloc : users_of_move(s.view, move))
      if (is_unmarked_user(*alloc)) event.stop.push_back(alloc->id);
  const bool releases = move.before_switch() && (to == starting || to == undoing);
  std::set<model::JobKey> jobs;
  for (const auto& id : releases ? move.stopped : event.stop)
    if (const auto alloc = s.view.alloc(id)) jobs.insert(alloc->job_key());
  for (const auto& key : jobs)
    if (const auto job = s.view.job(key))
      event.evals.push_back(make_eval(*job, model::trigger::kNodeDrain, s));
  return event;
}

bool is_from_snapshot(const model::VolumeMove& move, const model::StateView& view) {
  return move.before_switch() && move.epoch && *move.epoch != model::Epochs::of(view).current();
}

}  // namespace core::server
