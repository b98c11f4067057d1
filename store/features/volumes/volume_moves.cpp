// SPDX-License-Identifier: MPL-2.0
// Moves of host volumes. What depends on the order of the log is decided here: that a volume is in one move
// at a time, and that no allocation has it when its last pass begins and when it changes its node.
#include <algorithm>

#include "core/base/limits/volume_moves.h"
#include "core/model/stored_record.h"
#include "store/features/volumes/apply.h"

namespace store::state {
namespace {

using model::MoveStage;
using model::VolumeMove;

core::Error move_conflict(const std::string& why) { return {core::Errc::conflict, why}; }

std::optional<model::DynamicHostVolume> current_volume(const model::DynamicHostVolume& earlier,
                                                       const Draft& draft) {
  const auto record = draft.record(model::dynamic_host_volume_key(earlier.ns, earlier.id));
  return record ? std::optional(model::volume_or_failed<model::DynamicHostVolume>(*record)) : std::nullopt;
}

// The current records of the volumes that still belong to the move.
std::vector<model::DynamicHostVolume> volumes_in_move(const VolumeMove& move, const Draft& draft) {
  std::vector<model::DynamicHostVolume> out;
  for (const auto& earlier : move.volumes)
    if (auto volume = current_volume(earlier, draft); volume && volume->move == move.id)
      out.push_back(std::move(*volume));
  return out;
}

bool may_follow(MoveStage from, MoveStage to) {
  using enum MoveStage;
  if (to == undoing) return from <= finishing || from == undoing;
  if (from == starting && to == done) return true;  // the source keeps its copy
  if (to == from) return to == stopping || to == cleaning;
  return from != done && static_cast<int>(to) == static_cast<int>(from) + 1;
}

Status check_move_step(const VolumeMove& move, const model::VolumeMoveAdvanced& event, const Draft& draft) {
  if (move.stage != event.from || !may_follow(event.from, event.to))
    return move_conflict("the move has changed meanwhile");
  if (event.to > MoveStage::starting) return core::ok_status();
  const auto volumes = volumes_in_move(move, draft);
  if (volumes.size() != move.volumes.size()) return move_conflict("a volume of the move was deleted");
  for (const auto& volume : volumes)
    if (event.from == MoveStage::copying && volume.is_held())
      return move_conflict("volume " + volume.id + " " + std::string(core::to_word(volume.hold)));
  if (event.to == MoveStage::stopping) return core::ok_status();
  bool used = false;
  draft.each_alloc_on(move.source,
                      [&](const model::Allocation& alloc) { used = used || move.is_used_by(alloc); });
  if (used) return move_conflict("an allocation still uses a volume of the move");
  if (event.to == MoveStage::finishing) return core::ok_status();
  if (!draft.node(move.target)) return move_conflict("the target of the move is gone");
  for (const auto& volume : volumes) {
    if (std::ranges::count(event.volumes, volume.id, &model::MovedVolume::id) != 1)
      return move_conflict("the target has not reported volume " + volume.id);
    TRY(check_volume_name_is_free(model::volume_on_target(move, volume), draft));
  }
  return core::ok_status();
}

// Marks the allocations for migration. Those without a configured shutdown_delay skip the draining of
// connections, since no other instance could take the traffic.
void stop_for_move(VolumeMove& move, const std::vector<core::AllocId>& allocs, Draft& draft) {
  std::map<core::AllocId, model::DesiredTransition> marks;
  for (const auto& id : allocs) {
    const auto alloc = draft.alloc(id);
    const auto* group = alloc && alloc->job ? alloc->job->group(alloc->task_group) : nullptr;
    if (group == nullptr) continue;
    auto& mark = marks[id];
    mark.migrate = true;
    const auto delays = [](const model::Task& task) { return task.shutdown_delay > core::Duration::zero(); };
    if (group->shutdown_delay.value_or(core::Duration::zero()) <= core::Duration::zero() &&
        std::ranges::none_of(group->tasks, delays))
      mark.no_shutdown_delay = true;
    if (std::ranges::count(move.stopped, id) == 0) move.stopped.push_back(id);
  }
  set_transitions(marks, draft);
}

void change_moved_volume(model::DynamicHostVolume volume, const VolumeMove& move,
                         const model::VolumeMoveAdvanced& event, Draft& draft) {
  if (event.to == MoveStage::stopping) {
    volume.hold = model::VolumeHold::move;
    return put_host_volume(std::move(volume), draft);
  }
  volume.move.clear();
  if (event.from != MoveStage::copying) volume.hold = model::VolumeHold::none;
  if (event.to == MoveStage::undoing) return put_host_volume(std::move(volume), draft);
  withdraw_host_volume(volume, draft);
  const auto& made = *std::ranges::find(event.volumes, volume.id, &model::MovedVolume::id);
  volume = model::volume_on_target(move, std::move(volume));
  volume.host_path = made.host_path;
  volume.capacity = made.capacity;
  volume.node_pool = draft.node(move.target)->node_pool;
  volume.failure.clear();
  put_host_volume(std::move(volume), draft);
}

void forget_ended_moves(Draft& draft) {
  std::vector<model::RecordKey> old;
  draft.any_record(model::RecordKind::volume_move, [&](const model::Record& record) {
    const auto move = model::decode_record<VolumeMove>(record);
    if (move.ok() && !move->active() && draft.time() - move->changed.at > core::limits::kEndedMoveKept)
      old.push_back(key(record));
    return false;
  });
  for (const auto& one : old) draft.remove(draft.record(one));
}

Status check_volume_moves(const std::vector<VolumeMove>& moves, const Draft& draft) {
  for (const auto& move : moves) {
    if (draft.record(model::volume_move_key(move.ns, move.id)))
      return move_conflict("the move has begun already");
    for (const auto& earlier : move.volumes) {
      const auto volume = current_volume(earlier, draft);
      if (!volume || volume->node != move.source || volume->state != model::DynamicHostVolumeState::ready ||
          volume->host_path != earlier.host_path || !volume->move.empty() || volume->is_held() ||
          volume->generation != earlier.generation)
        return move_conflict("volume " + earlier.id + " was changed meanwhile");
    }
  }
  return core::ok_status();
}

// REQUIRES: check_volume_moves() has passed.
void start_volume_moves(std::vector<VolumeMove> moves, Draft& draft) {
  if (!moves.empty()) forget_ended_moves(draft);
  for (auto& move : moves) {
    move.stage = MoveStage::copying;
    move.started = move.changed = {draft.time()};
    for (const auto& earlier : move.volumes) {
      auto volume = *current_volume(earlier, draft);
      volume.move = move.id;
      volume.modify_time = draft.time();
      draft.put(model::to_record(volume));
    }
    draft.put(model::to_record(move));
  }
}

}  // namespace

Status start_moves_of_drain(const model::NodeDrainChanged& drain, Draft& draft) {
  TRY(auto moves, model::moves_of(drain));
  TRY(check_volume_moves(moves, draft));
  start_volume_moves(std::move(moves), draft);
  return core::ok_status();
}

Status apply(model::VolumeMoveStarted event, Draft& draft, Applied&) {
  std::vector<VolumeMove> moves{std::move(event.move)};
  TRY(check_volume_moves(moves, draft));
  start_volume_moves(std::move(moves), draft);
  return core::ok_status();
}

Status apply(model::VolumeMoveAdvanced event, Draft& draft, Applied& applied) {
  const auto record = draft.record(model::volume_move_key(event.ns, event.id));
  if (!record) return move_conflict("the move is gone");
  TRY(auto move, model::decode_record<VolumeMove>(*record));
  TRY(check_move_step(move, event, draft));
  if (event.to != event.from && event.to != MoveStage::finishing)
    for (auto& volume : volumes_in_move(move, draft))
      change_moved_volume(std::move(volume), move, event, draft);
  stop_for_move(move, event.stop, draft);
  (event.from == MoveStage::copying ? move.bytes : move.last_bytes) += event.bytes;
  if (event.to != event.from) move.changed = {draft.time()};
  if (!move.failed()) move.reason = std::move(event.reason);
  move.stage = event.to;
  draft.put(model::to_record(move));
  put_evals(std::move(event.evals), draft, applied);
  return core::ok_status();
}

}  // namespace store::state
