// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/model/drained_volumes.h"

#include <algorithm>
#include <format>

#include "core/features/volumes/model/copies.h"

namespace core::health {

std::string drained_volumes_remedy(const model::StateView& view, const model::Job& job,
                                   const std::vector<const model::TaskGroup*>& groups) {
  if (std::ranges::all_of(groups, [](const auto* group) { return group->volumes.empty(); })) return {};
  std::string out;
  view.each<model::DynamicHostVolume>([&](const model::DynamicHostVolume& volume) {
    const auto node = view.node(volume.node);
    if (!out.empty() || volume.ns != job.ns || !node || node->away() ||
        (!node->drain && node->eligibility == model::Eligibility::eligible) ||
        std::ranges::none_of(groups,
                             [&](const auto* group) { return has_data_in(view, job, *group, volume); }))
      return;
    out = std::format(
        "Volume {} is on node {}, which takes no work. Move the volume with `{} NODE`, or let the node take "
        "work again: nomad node {} {}",
        volume.name, node->name, model::volume_command("move", volume.ns, volume.id),
        node->drain ? "drain -disable" : "eligibility -enable", node->id.text.substr(0, 8));
  });
  return out;
}

}  // namespace core::health
