// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/model/volume_move.h"

#include <algorithm>

#include "core/model/stored_record.h"

namespace core::model {

bool VolumeMove::has_volume(std::string_view volume_id) const {
  return std::ranges::any_of(volumes,
                             [&](const DynamicHostVolume& volume) { return volume.id == volume_id; });
}

bool VolumeMove::is_used_by(const Allocation& alloc) const {
  return alloc.ns == ns && std::ranges::any_of(volumes, [&](const DynamicHostVolume& volume) {
           return host_volume_request(alloc, volume.name) != nullptr;
         });
}

std::string VolumeMove::label() const {
  std::string names;
  for (const auto& volume : volumes) names += (names.empty() ? "" : ", ") + core::quoted(volume.name);
  return (volumes.size() == 1 ? "volume " : "volumes ") + names;
}

NodeId working_node(const VolumeMove& move) {
  using enum MoveStage;
  if (move.stage == cleaning) return move.source;
  return move.stage == copying || move.stage == finishing || move.stage == undoing ? move.target : NodeId{};
}

const NodeId& discarding_node(const VolumeMove& move) {
  ASSERT(!move.before_switch());
  return move.failed() ? move.target : move.source;
}

DynamicHostVolume volume_on_target(const VolumeMove& move, DynamicHostVolume volume) {
  volume.node = move.target;
  volume.host_path.clear();
  if (move.epoch) volume.generation = volume.generation.successor(move.id, *move.epoch);
  if (!volume.plugin_id.empty()) return volume;
  volume.plugin_id = VolumeCreation{}.plugin_id;
  volume.parameters.clear();
  return volume;
}

RecordKey volume_move_key(std::string_view ns, std::string_view id) {
  return {RecordKind::volume_move, std::string(ns) + "/" + std::string(id)};
}

Record to_record(const VolumeMove& move) {
  return {.kind = RecordKind::volume_move,
          .name = volume_move_key(move.ns, move.id).name,
          .doc = {to_json(move)},
          .create_index = {},
          .modify_index = {}};
}

std::optional<VolumeMove> find_volume_move(const StateView& view, std::string_view ns, std::string_view id) {
  const auto record = view.record(volume_move_key(ns, id));
  if (!record) return std::nullopt;
  auto move = decode_record<VolumeMove>(*record);
  return move.ok() ? std::optional(std::move(*move)) : std::nullopt;
}

void each_volume_move(const StateView& view, const std::function<void(const VolumeMove&, Index)>& visit) {
  view.each_record(RecordKind::volume_move, [&](const RecordPtr& record) {
    if (const auto* move = contents_of<VolumeMove>(*record)) return visit(*move, record->modify_index);
    if (const auto move = decode_record<VolumeMove>(*record); move.ok()) visit(*move, record->modify_index);
  });
}

std::vector<VolumeMove> moves_off(const StateView& view, const NodeId& node) {
  std::vector<VolumeMove> out;
  each_volume_move(view, [&](const VolumeMove& move, Index) {
    if (move.source == node && move.active() && !move.failed()) out.push_back(move);
  });
  return out;
}

}  // namespace core::model
