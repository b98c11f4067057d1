// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/model/forgotten_switch.h"

#include <algorithm>

#include "core/model/stored_record.h"

namespace core::model {

const TrashEntry* entry_of_forgotten_switch(const StateView& view, const NodeCopies& report,
                                            const VolumeMark& mark) {
  const auto& generation = mark.generation();
  if (mark.state != MarkState::abandoned || generation.ancestors.empty()) return nullptr;
  const auto entry = std::ranges::find_if(report.trash, [&](const TrashEntry& one) {
    return one.volume.id == mark.volume.id && one.volume.generation.id == generation.id && one.error.empty();
  });
  if (entry == report.trash.end()) return nullptr;
  bool has_source = false, is_newest = true;
  view.each<NodeCopies>([&](const NodeCopies& others) {
    for (const auto& other : others.copies) {
      if (other.volume.id != mark.volume.id || other.volume.ns != mark.volume.ns || !view.node(others.node))
        continue;
      has_source |= other.state == MarkState::gone && other.target == report.node &&
                    other.generation().id == generation.ancestors.back().id;
      is_newest &= !other.was_live() || other.is_superseded_by(generation);
    }
  });
  return has_source && is_newest ? &*entry : nullptr;
}

}  // namespace core::model
