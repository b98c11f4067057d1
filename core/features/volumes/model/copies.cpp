// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/model/copies.h"

#include "core/features/volumes/model/forgotten_switch.h"
#include "core/model/settings/epochs.h"
#include "core/model/stored_record.h"

namespace core {
FIELDS_HERE(model::VolumeMark)
FIELDS_HERE(model::TrashEntry)
FIELDS_HERE(model::NodeCopies)
}  // namespace core

namespace core::model {

// A mark that names another node is ignored: it is in a shared directory, or on a disk that was moved between
// machines. The servers forget a generation on another node only when they are restored from a snapshot.
bool VolumeMark::rivals(const DynamicHostVolume* current, const NodeId& on, Index now) const {
  if (!has_writes() || volume.node != on) return false;
  if (current == nullptr) return epoch < now && !dropped;
  if (generation().id == current->generation.id || is_superseded_by(current->generation)) return false;
  return epoch < now || current->node == on ||
         (epoch == now && current->generation.supersedes(generation().id, {}));
}

void each_rival_copy(
    const StateView& view,
    const std::function<void(const DynamicHostVolume& copy, const DynamicHostVolume* current)>& visit) {
  const auto epochs = view.record(kEpochsRecord);
  if (!epochs) return;
  view.each<NodeCopies>([&](const NodeCopies& report) {
    for (const auto& mark : report.copies)
      if (const auto* volume = view.get<DynamicHostVolume>(mark.volume.ns + "/" + mark.volume.id);
          (mark.rivals(volume, report.node, epochs->create_index) ||
           (volume == nullptr && entry_of_forgotten_switch(view, report, mark) != nullptr)) &&
          view.node(report.node))
        visit(mark.volume, volume);
  });
}

Record to_record(const NodeCopies& copies) {
  auto key = NodeCopies::kPlace.key(copies.node.text);
  return {key.kind, std::move(key.name), {to_compact_json(copies)}, {}, {}};
}

}  // namespace core::model
