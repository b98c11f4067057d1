// SPDX-License-Identifier: MPL-2.0
// The steps of a move that no node reports.
#include <algorithm>

#include "core/features/volumes/model/copies.h"
#include "core/features/volumes/moves/advancing.h"
#include "core/model/stored_record.h"
#include "core/procedures/locks.h"

namespace core::server {
namespace {

// How long a move tolerates a node that is down, and a faulty source copy. A node may restart during a long
// copy. Once the jobs are stopped, a target that is down undoes the move at once.
constexpr Duration kMoveNodeDownTimeout = 2min, kMoveFaultTimeout = 10s;
// How long a move waits for the jobs to start on the target before it cleans up. The verified copy is the
// volume whether they start or not.
constexpr Duration kMovedStartTimeout = 1min;
// How long a move waits for its allocations to stop. A single task that does not stop keeps all other groups
// of the move down.
constexpr Duration kMoveStopTimeout = 15min;

bool has_restarted(const AllocId& id, const model::StateView& view) {
  const auto alloc = view.alloc(id);
  const auto job = alloc ? view.job(alloc->job_key()) : nullptr;
  if (!job || job->stop || job->status == model::JobStatus::dead) return true;
  return std::ranges::any_of(view.allocs_of(alloc->job_key()), [&](const model::AllocPtr& other) {
    return other->name == alloc->name && other->create_index > alloc->create_index &&
           other->node_id != alloc->node_id && other->client_status != model::ClientStatus::pending &&
           other->client_status != model::ClientStatus::lost;
  });
}

// True if a restore has put a volume back on the node whose copy the move is about to discard. The move must
// then not delete that directory.
bool is_restored_on_discarding_node(const model::VolumeMove& move, const model::StateView& view) {
  return std::ranges::any_of(move.volumes, [&](const model::DynamicHostVolume& earlier_volume) {
    const auto volume = model::find_dynamic_host_volume(view, move.ns, earlier_volume.id);
    return volume && volume->node == model::discarding_node(move);
  });
}

bool has_left_target(const model::VolumeMove& move, const model::StateView& view) {
  const auto target = view.node(move.target);
  return target && target->away() &&
         std::ranges::all_of(move.volumes, [&](const model::DynamicHostVolume& earlier_volume) {
           const auto volume = model::find_dynamic_host_volume(view, move.ns, earlier_volume.id);
           return !volume || volume->node != move.target;
         });
}

bool is_source_locked(const model::VolumeMove& move, const model::StateView& view) {
  return std::ranges::any_of(move.volumes, [&](const model::DynamicHostVolume& volume) {
    return !procedures::check_unlocked(view, {{volume.id, move.source}}, move.id).ok();
  });
}

std::string why_to_undo(const model::VolumeMove& move, Turn& turn) {
  const auto& view = turn.s.view;
  if (is_from_snapshot(move, view)) return "the cluster's state was restored meanwhile";
  for (const auto& earlier_volume : move.volumes)
    if (const auto volume = model::find_dynamic_host_volume(view, move.ns, earlier_volume.id);
        !volume || volume->move != move.id)
      return "volume " + quoted(earlier_volume.name) + " was deleted";
  if (const auto* report = view.get<model::NodeCopies>(move.source.text))
    for (const auto& copy : report->copies)
      if (!copy.fault.empty() && move.has_volume(copy.volume.id) &&
          turn.lasts("missing") >= kMoveFaultTimeout)
        return move.source_name + " cannot give volume " + quoted(copy.volume.name) + ": " + copy.fault;
  const auto source = view.node(move.source), target = view.node(move.target);
  if (!source || !target) return "node " + (source ? move.target_name : move.source_name) + " was removed";
  if (target->drain || target->eligibility != model::Eligibility::eligible)
    return "node " + target->name + " is no longer eligible";
  if (!source->away() && !target->away()) return {};
  const bool holds_jobs_up = target->away() && move.stage != model::MoveStage::copying;
  const bool holds_failover_up = source->away() && std::ranges::any_of(move.volumes, [](const auto& one) {
                                   return one.standby.has_value();
                                 });
  if (!holds_jobs_up && !holds_failover_up && turn.lasts("away") < kMoveNodeDownTimeout) return {};
  return "node " + (target->away() ? target : source)->name + " is down";
}

std::optional<model::VolumeMoveAdvanced> next_move_event(const model::VolumeMove& move, Turn& turn) {
  auto& s = turn.s;
  using enum model::MoveStage;
  if (move.before_switch())
    if (auto why = why_to_undo(move, turn); !why.empty())
      return advance_move(move, undoing, s, std::move(why));
  if (move.stage == stopping) {
    const auto users = users_of_move(s.view, move);
    if (users.empty()) return advance_move(move, finishing, s);
    if (turn.in_stage >= kMoveStopTimeout)
      return advance_move(move, undoing, s, "allocation " + users.front()->id.text + " does not stop");
    // Stop the allocations that were placed late, by a plan that was checked before the volumes were held.
    if (std::ranges::any_of(users, [](const model::AllocPtr& alloc) { return is_unmarked_user(*alloc); }))
      return advance_move(move, stopping, s);
  }
  if (!move.before_switch() && is_restored_on_discarding_node(move, s.view))
    return advance_move(move, move.failed() ? undone : done, s,
                        "a restore has brought a volume back to that node; do not delete its directory");
  if (move.stage == starting && is_source_locked(move, s.view)) return std::nullopt;
  // The target's copy was replaced, perhaps by an older one. So the source keeps its copy in the trash for
  // good.
  if (move.stage == starting && move.epoch && has_left_target(move, s.view))
    return advance_move(move, done, s,
                        "the volume has left " + move.target_name + " before the move had ended");
  // While the target cannot be reached, the source's copy may be the only one that is left.
  const auto target = s.view.node(move.target);
  if (move.stage == starting && !target)
    return advance_move(move, done, s, "node " + move.target_name + " was removed before the move had ended");
  if (move.stage == starting && !target->away() &&
      (turn.in_stage >= kMovedStartTimeout ||
       std::ranges::all_of(move.stopped, [&](const AllocId& id) { return has_restarted(id, s.view); })))
    return advance_move(move, cleaning, s);
  if (move.stage >= cleaning && !s.view.node(model::working_node(move)))
    return advance_move(move, move.failed() ? undone : done, s);
  return std::nullopt;
}

}  // namespace

NextStep next_in_move(Turn& turn) {
  const auto& move = *model::contents_of<model::VolumeMove>(turn.record);
  return {
      .event = next_move_event(move, turn),
      .awaits_allocs = move.stage == model::MoveStage::stopping || move.stage == model::MoveStage::starting};
}

}  // namespace core::server
