// SPDX-License-Identifier: MPL-2.0
// The commands of volume_move_api.h.
#include <algorithm>

#include "core/base/limits.h"
#include "core/features/volumes/host_volumes/host_volume_api.h"
#include "core/features/volumes/moves/advancing.h"
#include "core/features/volumes/moves/planning.h"
#include "core/features/volumes/moves/volume_move_api.h"
#include "core/model/node/advertised.h"
#include "core/server/nodes/drain_event.h"
#include "core/server/rpc/data_source.h"

namespace core::server {
namespace {

using model::MoveStage;

Result<model::DynamicHostVolume> volume_to_move(const std::string& ns, const std::string& id,
                                                const Setting& s) {
  auto volume = model::find_dynamic_host_volume(s.view, ns, id);
  if (!volume) return Error{Errc::not_found, "no such volume: " + id};
  return std::move(*volume);
}

// A sticky disk is lost whenever its allocation changes the node, so this is only a warning.
std::vector<std::string> left_behind_by(const model::VolumeMove& move, const Setting& s) {
  std::vector<std::string> out;
  for (const auto& alloc : users_of_move(s.view, move)) {
    const auto& disk = alloc->job->group(alloc->task_group)->ephemeral_disk;
    if (disk && disk->sticky && !disk->migrate)
      out.push_back("the sticky disk of " + alloc->name + " stays behind: ephemeral_disk.migrate is not set");
  }
  for (const auto& volume : move.volumes)
    if (volume.backup && volume.backup->to.starts_with('/'))
      out.push_back("the backups of volume " + quoted(volume.name) + " stay in " + volume.backup->to +
                    " of " + move.source_name + ", unless " + move.target_name +
                    " mounts that directory too");
  return out;
}

void add_moves(const std::vector<model::VolumeMove>& moves, model::NodeDrainChanged& event, const Setting& s,
               Answer& answer) {
  for (const auto& move : moves)
    for (auto& warning : left_behind_by(move, s)) answer.warnings.push_back(std::move(warning));
  event.moves = model::pack_moves(moves);
}

Status check_arrival(const model::VolumeMove& move, const model::MoveResult& result) {
  for (const auto& volume : move.volumes) {
    const auto made = std::ranges::find(result.volumes, volume.id, &model::MovedVolume::id);
    if (made == result.volumes.end() || !made->host_path.starts_with('/'))
      return invalid("the node has reported no directory for volume " + quoted(volume.name));
  }
  return result.volumes.size() == move.volumes.size() ? ok_status()
                                                      : invalid("the node has reported other volumes");
}

// The jobs are stopped, and the volumes change their node, only if the jobs can run there.
model::VolumeMoveAdvanced after_copy(const model::VolumeMove& move, model::MoveResult result, Setting& s) {
  const bool last = move.stage == MoveStage::finishing;
  auto good = result.error.empty() ? check_move_fits(s.view, move, s.rng) : Error{Errc::io, result.error};
  if (good.ok() && last) good = check_arrival(move, result);
  if (!good.ok()) return advance_move(move, MoveStage::undoing, s, good.error().detail);
  auto event = advance_move(move, last ? MoveStage::starting : MoveStage::stopping, s);
  event.bytes = result.bytes;
  if (last) event.volumes = std::move(result.volumes);
  return event;
}

}  // namespace

void add_move_orders(const model::StateView& view, const NodeId& node, model::NodeOrders& out) {
  model::each_volume_move(view, [&](const model::VolumeMove& move, Index changed) {
    if (!move.active() || (move.source != node && move.target != node) || is_from_snapshot(move, view))
      return;
    out.stamp += move.id + "@" + to_string(changed) + " ";
    auto& order = out.moves.emplace_back(model::MoveOrder{move});
    const auto source = view.node(move.source);
    if (!source || move.target != node || !move.before_switch()) return;
    order.address = (speaks_https(*source) ? "https://" : "") + source->http_addr;
    order.token = data_token(source->secret_id, AllocId{move.id});
    out.stamp += order.address + " ";
    if (move.stage != MoveStage::copying) return;
    for (const auto& alloc : users_of_move(view, move))
      if (alloc->job) order.allocs.push_back({{to_compact_json(*alloc)}, {to_compact_json(*alloc->job)}});
  });
}

void add_moving_allocs(const model::StateView& view, const NodeId& node, std::vector<model::AllocPtr>& out) {
  model::each_volume_move(view, [&](const model::VolumeMove& move, Index) {
    if (move.target != node || !move.before_switch()) return;
    for (auto& alloc : users_of_move(view, move)) out.push_back(std::move(alloc));
  });
}

Result<Prepared> prepare(const MoveVolume& command, Setting& s) {
  if (!is_uuid(command.id)) return invalid("the id of a move must be a UUID");
  TRY(const auto volume, volume_to_move(command.ns, command.volume, s));
  auto move = plan_volume_move(s.view, volume, command.target, s.rng);
  if (!move.ok()) return within("cannot move volume " + quoted(volume.name), std::move(move).error());
  move->id = command.id;
  Answer answer;
  answer.warnings = left_behind_by(*move, s);
  return Prepared(Write{model::VolumeMoveStarted{std::move(*move)}, std::move(answer)});
}

Result<Prepared> prepare(const CancelVolumeMove& command, Setting& s) {
  TRY(const auto volume, volume_to_move(command.ns, command.volume, s));
  const auto move = model::find_volume_move(s.view, volume.ns, volume.move);
  if (!move || !move->before_switch())
    return Error{Errc::rejected, "volume " + quoted(volume.name) +
                                     " is not being copied to another node. If its new node is lost, `nomad "
                                     "volume adopt` takes the copy on the old one"};
  return Prepared(Write{advance_move(*move, MoveStage::undoing, s, "it was canceled"), Answer{}});
}

void move_volumes_of_drain(model::NodeDrainChanged& event, Setting& s, Answer& answer) {
  if (!event.drain) return;
  const auto plan = plan_drain_moves(s.view, event.node, s.rng);
  for (const auto& text : plan.blocking) answer.warnings.push_back("cannot move " + text);
  add_moves(plan.moves, event, s, answer);
}

Result<Prepared> prepare(const DrainWithVolumes& command, Setting& s) {
  TRY(auto event, drain_event(DrainNode{command.node, command.drain, false, {}, command.meta}, s));
  auto plan = plan_node_moves(s.view, command.node, s.rng);
  std::string why;
  for (const auto& text : plan.blocking) why += (why.empty() ? "" : "; ") + text;
  if (!why.empty()) return Error{Errc::rejected, "the node is not drained: cannot move " + why};
  Answer answer;
  for (const auto& eval : event.evals) answer.eval_ids.push_back(eval.id);
  add_moves(plan.moves, event, s, answer);
  return Prepared(Write{std::move(event), std::move(answer)});
}

Result<Prepared> prepare(ReportVolumeMove&& command, Setting& s) {
  TRY(const auto node, authenticated(command.node, command.secret_id, s));
  auto& result = command.result;
  const auto move = model::find_volume_move(s.view, result.ns, result.id);
  if (!move || move->stage != result.stage || is_from_snapshot(*move, s.view)) return Prepared(Answer{});
  if (model::working_node(*move) != node->id) return Error{Errc::denied, "this node has no work in the move"};
  result.error.resize(std::min<std::size_t>(result.error.size(), limits::kVolumeErrorBytesMax));
  if (move->before_switch()) return Prepared(Write{after_copy(*move, std::move(result), s), Answer{}});
  if (result.error.empty())
    return Prepared(
        Write{advance_move(*move, move->failed() ? MoveStage::undone : MoveStage::done, s), Answer{}});
  if (move->failed() || move->reason == result.error) return Prepared(Answer{});
  return Prepared(Write{advance_move(*move, move->stage, s, std::move(result.error)), Answer{}});
}

bool names_unknown_order(const ReportVolumeMove& command, const model::StateView& view) {
  const auto move = model::find_volume_move(view, command.result.ns, command.result.id);
  return !move || move->stage < command.result.stage;
}

}  // namespace core::server
