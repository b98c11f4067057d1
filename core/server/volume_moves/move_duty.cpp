// SPDX-License-Identifier: MPL-2.0
#include "core/server/volume_moves/move_duty.h"

#include <algorithm>

#include "core/base/containers/deadlines.h"
#include "core/model/stored_record.h"
#include "core/model/volume/backups.h"
#include "core/server/volume_moves/advancing.h"

namespace core::server {
namespace {

constexpr Duration kMoveLookEvery = 1s, kMoveLookSoon = 20ms, kMoveAskAgain = 2s;
// A node may restart during a long copy. Nobody waits for the target once the jobs are down.
constexpr Duration kMoveAwayPatience = 2min;
// The verified copy is the volume in any case, so a job that does not start only delays the end.
constexpr Duration kMovedStartPatience = 1min;
// One task that does not end keeps all other groups of the move down.
constexpr Duration kMoveStopPatience = 15min;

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

// Whether a restore has made the directory that the move would delete the volume again.
bool has_come_back(const model::VolumeMove& move, const model::StateView& view) {
  return std::ranges::any_of(move.volumes, [&](const model::MadeVolume& earlier_volume) {
    const auto volume = model::find_made_volume(view, move.ns, earlier_volume.id);
    return volume && volume->node == model::discarding_node(move);
  });
}

bool is_being_restored_on_source(const model::VolumeMove& move, const model::StateView& view) {
  return std::ranges::any_of(move.volumes, [&](const model::MadeVolume& volume) {
    const auto run = model::running_restore(view, volume);
    return run && run->node == move.source;
  });
}

}  // namespace

void MoveDuty::watch(const model::VolumeMove& move, Instant now) {
  if (!move.active()) return;
  const auto [at, fresh] = active_.try_emplace({move.ns, move.id}, Watched{move.stage, now});
  if (at->second.stage != move.stage) at->second = {move.stage, now};
  look_at_ = now;
}

void MoveDuty::rebuild(const model::StateView& view, Instant now) {
  *this = MoveDuty();
  model::each_volume_move(view, [&](const model::VolumeMove& move, Index) { watch(move, now); });
}

void MoveDuty::on_change(const model::Change& change, Instant now) {
  if (awaits_allocs_ && change.fact.get_if<model::AllocChanged>() != nullptr)
    look_at_ = earlier(look_at_, std::optional(now + kMoveLookSoon));
  const auto* changed = change.fact.get_if<model::RecordChanged>();
  if (changed == nullptr || changed->record->kind != model::RecordKind::volume_move) return;
  if (const auto move = model::decode_record<model::VolumeMove>(*changed->record); move.ok())
    watch(*move, now);
}

std::vector<model::VolumeMoveAdvanced> MoveDuty::advance(Setting& s, Instant now) {
  std::vector<model::VolumeMoveAdvanced> out;
  if (!look_at_ || now < *look_at_) return out;
  awaits_allocs_ = false;
  for (auto at = active_.begin(); at != active_.end();) {
    const auto move = model::find_volume_move(s.view, at->first.first, at->first.second);
    if (!move || !move->active()) {
      at = active_.erase(at);
      continue;
    }
    auto& watched = (at++)->second;
    awaits_allocs_ |= move->stage == model::MoveStage::stopping || move->stage == model::MoveStage::starting;
    if (now < watched.ask_again) continue;
    if (auto step = next_step(*move, watched, s, now)) {
      watched.ask_again = now + kMoveAskAgain;
      out.push_back(std::move(*step));
    }
  }
  look_at_ = active_.empty() ? std::nullopt : std::optional(now + kMoveLookEvery);
  return out;
}

std::string MoveDuty::why_to_undo(const model::VolumeMove& move, Watched& watched,
                                  const model::StateView& view, Instant now) {
  for (const auto& earlier_volume : move.volumes)
    if (const auto volume = model::find_made_volume(view, move.ns, earlier_volume.id);
        !volume || volume->move != move.id)
      return "volume " + quoted(earlier_volume.name) + " was deleted";
  const auto source = view.node(move.source), target = view.node(move.target);
  if (!source || !target) return "node " + (source ? move.target_name : move.source_name) + " was removed";
  if (target->drain || target->eligibility != model::Eligibility::eligible)
    return "node " + target->name + " is no longer eligible";
  if (!source->away() && !target->away()) return watched.away_since.reset(), "";
  if (!watched.away_since) watched.away_since = now;
  const bool holds_jobs_up = target->away() && move.stage != model::MoveStage::copying;
  if (!holds_jobs_up && now - *watched.away_since < kMoveAwayPatience) return {};
  return "node " + (target->away() ? target : source)->name + " is down";
}

std::optional<model::VolumeMoveAdvanced> MoveDuty::next_step(const model::VolumeMove& move, Watched& watched,
                                                             Setting& s, Instant now) {
  using enum model::MoveStage;
  if (move.before_switch())
    if (auto why = why_to_undo(move, watched, s.view, now); !why.empty())
      return advance_move(move, undoing, s, std::move(why));
  if (move.stage == stopping) {
    const auto users = users_of_move(s.view, move);
    if (users.empty()) return advance_move(move, finishing, s);
    if (now - watched.since >= kMoveStopPatience)
      return advance_move(move, undoing, s, "allocation " + users.front()->id.text + " does not stop");
    // Its plan was checked before the volumes were held.
    if (std::ranges::any_of(users, [](const model::AllocPtr& alloc) { return is_unmarked_user(*alloc); }))
      return advance_move(move, stopping, s);
  }
  if (!move.before_switch() && has_come_back(move, s.view))
    return advance_move(move, move.failed() ? undone : done, s,
                        "a restore has brought a volume back to that node; do not delete its directory");
  if (move.stage == starting && is_being_restored_on_source(move, s.view)) return std::nullopt;
  // While the target cannot be reached, the source's copy may be the only one that is left.
  const auto target = s.view.node(move.target);
  if (move.stage == starting && !target)
    return advance_move(move, done, s, "node " + move.target_name + " was removed before the move had ended");
  if (move.stage == starting && !target->away() &&
      (now - watched.since >= kMovedStartPatience ||
       std::ranges::all_of(move.stopped, [&](const AllocId& id) { return has_restarted(id, s.view); })))
    return advance_move(move, cleaning, s);
  if (move.stage >= cleaning && !s.view.node(model::working_node(move)))
    return advance_move(move, move.failed() ? undone : done, s);
  return std::nullopt;
}

}  // namespace core::server
