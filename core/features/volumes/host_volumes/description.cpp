// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/host_volumes/description.h"

#include "core/features/volumes/model/backups.h"
#include "core/features/volumes/model/lost_volumes.h"
#include "core/features/volumes/model/standby.h"
#include "core/features/volumes/model/volume_move.h"
#include "core/model/settings/restore_roll.h"

namespace core::server {
namespace {

// After a restore of the servers, a node that has not answered yet may still have its volumes. The forced
// removal of a silent node tries to move them, which is undone once the node is gone.
void add_loss(JsonMembers& out, const model::DynamicHostVolume& volume, const model::StateView& view) {
  const auto node = view.node(volume.node);
  bool moving = false;
  if (!node)
    model::each_volume_move(view, [&](const model::VolumeMove& move, Index) {
      const auto target = view.node(move.target);
      moving |=
          move.has_volume(volume.id) &&
          (move.before_switch() || (move.stage == model::MoveStage::undoing && target && !target->away()));
    });
  if (moving)
    out.add("Awaits", "the move of volume " + quoted(volume.name) + " is undone");
  else if (!node || node->away())
    out.add("Lost", true);
  else if (model::is_awaited_after_restore(view, node->id))
    out.add("Awaits", "node " + node->name +
                          " answers, for 5 minutes at most. If it is lost: nomad cluster remove -force " +
                          node->name);
}

// A volume without a block has a standby too if a group uses it together with one that has.
void add_standby_status(JsonMembers& out, const model::DynamicHostVolume& volume,
                        const model::StateView& view) {
  const auto* standby = model::standby_of(view, volume);
  if (standby == nullptr) return;
  const bool usable = model::is_usable(view, *standby);
  JsonMembers status(out.under("StandbyStatus"));
  status.add("NodeID", standby->node)
      .add("State", std::string(!usable                   ? "missing"
                                : standby->status.current ? "current"
                                                          : "lagging"))
      .add("Description", model::standby_text(view, *standby))
      .add("Policy", standby->policy)
      .add("Volumes", standby->members);
  if (standby->has_copy_of(volume.id) && view.node(standby->node)) status.add("HasCopy", true);
  if (usable && !standby->status.current) status.add("CopyTime", standby->status.time);
  if (standby->failover) status.add("LastFailover", *standby->failover);
  if (!standby->waiver.empty()) status.add("NoLease", true);
}

}  // namespace

void describe_volume(JsonMembers& out, const model::DynamicHostVolume& volume, const model::StateView& view) {
  const auto* backups = view.get<model::VolumeBackups>(volume.ns + "/" + volume.id);
  if (backups != nullptr && backups->saved.at.set()) out.add("NewestBackup", backups->saved);
  if (volume.snapshots) out.add("Snapshots", *volume.snapshots);
  add_loss(out, volume, view);
  if (const auto node = view.node(volume.node); !node || node->away())
    if (const auto copy = health::newest_copy(view, volume)) out.add("NewestCopy", *copy);
  add_standby_status(out, volume, view);
}

}  // namespace core::server
