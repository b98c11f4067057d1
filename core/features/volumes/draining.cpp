// SPDX-License-Identifier: MPL-2.0
// What moves and copies of volumes mean for the drain and the garbage collection of a node.
#include <algorithm>

#include "core/features/volumes/model/copies.h"
#include "core/features/volumes/model/copy_list.h"
#include "core/features/volumes/model/volume_move.h"
#include "core/leader/feature_table.h"
#include "core/model/settings/epochs.h"
#include "core/model/stored_record.h"

namespace core {
namespace {

void add_moves_to_drain(const model::StateView& view, const model::Node& node,
                        const std::vector<model::AllocPtr>& leaving, leader::DrainRest& rest) {
  model::each_volume_move(view, [&](const model::VolumeMove& move, Index) {
    if (move.source != node.id || move.stage == model::MoveStage::done) return;
    for (const auto& volume : move.volumes) {
      const auto now = model::find_dynamic_host_volume(view, move.ns, volume.id);
      const bool stays = now && now->node == node.id && now->move.empty();
      if (!move.failed())
        rest.moving.push_back(volume.id);
      else if (stays && move.changed.at >= node.drain->started_at.at)
        rest.not_moved.push_back(volume.id);
    }
    for (const auto& alloc : leaving)
      if (move.before_switch() && move.is_used_by(*alloc)) rest.with_volumes.insert(alloc->id);
  });
}

// True if the node has reported a copy that may be newer than the one that the servers know.
bool has_rival_copy(const model::StateView& view, const NodeId& node) {
  const auto* report = view.get<model::NodeCopies>(node.text);
  return report != nullptr && std::ranges::any_of(report->copies, [&](const model::VolumeMark& mark) {
           return mark.rivals(view.get<model::DynamicHostVolume>(mark.volume.ns + "/" + mark.volume.id), node,
                              model::Epochs::of(view).current());
         });
}

bool has_needed_copy(const model::StateView& view, const NodeId& node) {
  return has_rival_copy(view, node) || !model::last_copies_on(view, node).empty();
}

}  // namespace

extern const leader::FeatureTable kVolumesLeader{
    .add_to_drain = add_moves_to_drain,
    .has_unsettled_data = has_needed_copy,
};

}  // namespace core
