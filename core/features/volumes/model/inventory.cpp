// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/model/inventory.h"

#include <algorithm>

#include "core/model/stored_record.h"

namespace core::model {

Record to_record(const NodeInventory& inventory) {
  auto key = NodeInventory::kPlace.key(inventory.node.text);
  return {key.kind, std::move(key.name), {to_compact_json(inventory)}, {}, {}};
}

Record to_record(const VolumeDeployment& deployment) {
  auto key = VolumeDeployment::kPlace.key(deployment.name());
  return {key.kind, std::move(key.name), {to_compact_json(deployment)}, {}, {}};
}

const StoredVolume* stored_on(const StateView& view, const NodeId& node, std::string_view volume_id) {
  const auto* inventory = view.get<NodeInventory>(node.text);
  if (inventory == nullptr) return nullptr;
  const auto found = std::ranges::find(inventory->volumes, volume_id, &StoredVolume::id);
  return found == inventory->volumes.end() ? nullptr : &*found;
}

bool is_followed(const StateView& view, const VolumeDeployment& deployment) {
  const auto* stored = stored_on(view, deployment.node, deployment.volume);
  return !deployment.since.at.set() ||
         (stored != nullptr && std::ranges::count(stored->followed, deployment.mark) > 0);
}

}  // namespace core::model
