// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/copies/trash.h"

#include <algorithm>

namespace core::server {

std::vector<ListedTrash> listed_trash(const model::StateView& view) {
  std::vector<ListedTrash> out;
  view.each<model::NodeCopies>([&](const model::NodeCopies& report) {
    const auto node = view.node(report.node);
    if (!node) return;
    const auto add = [&](model::TrashEntry entry) {
      entry.volume.node = node->id;
      const bool erasing = std::ranges::count(report.erasing, entry.id) > 0;
      out.push_back({std::move(entry), node->name, erasing});
    };
    for (const auto& entry : report.trash) add(entry);
    for (const auto& mark : report.copies) {
      const auto& volume = mark.volume;
      if (mark.has_writes() && !view.record(model::dynamic_host_volume_key(volume.ns, volume.id)))
        add({.id = to_hex(digest({volume.id, node->id.text})),
             .volume = volume,
             .reason = model::TrashReason::forgotten,
             .time = {volume.create_time},
             .path = volume.host_path});
    }
  });
  std::ranges::stable_sort(out, std::greater{}, [](const ListedTrash& one) { return one.time.at; });
  return out;
}

}  // namespace core::server
