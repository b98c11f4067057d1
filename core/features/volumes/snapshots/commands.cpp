// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/snapshots/commands.h"

#include <algorithm>

#include "core/base/limits/snapshots.h"
#include "core/features/volumes/model/copies.h"
#include "core/features/volumes/standby/failover.h"

namespace core::server {
namespace {

// A volume moves into the pool, and a node gives up old snapshots for a passing need of space, within this
// time.
constexpr Duration kSnapshotProblemDelay = 30s;

// True if the job has a version whose snapshot is still to come. Nobody waits for a node that is down.
bool is_awaiting(const model::VolumeDeployment& deployment, const model::StateView& view) {
  const auto job = view.job({deployment.ns, deployment.mark.job});
  const auto node = view.node(deployment.node);
  return job && node && !node->away() && job->create_index == deployment.mark.created &&
         (job->version > deployment.mark.version || !model::is_followed(view, deployment));
}

bool can_come_back(const model::StoredVolume& stored, const model::StateView& view) {
  bool found = view.record(model::dynamic_host_volume_key(stored.ns, stored.id)) != nullptr;
  if (!found)
    view.each<model::NodeCopies>([&](const model::NodeCopies& report) {
      for (const auto& entry : report.trash) found |= entry.volume.id == stored.id;
      for (const auto& mark : report.copies) found |= mark.volume.id == stored.id && mark.has_writes();
    });
  return found;
}

}  // namespace

Result<Prepared> prepare(ReportInventory&& command, Setting& s) {
  TRY(const auto node, authenticated(command.node, command.secret_id, s));
  auto& inventory = command.inventory;
  inventory.node = node->id;
  for (auto& volume : inventory.volumes)
    volume.fault.resize(std::min(volume.fault.size(), limits::kVolumeErrorBytesMax));
  auto record = model::to_record(inventory);
  if (record.doc.text.size() > limits::kInventoryBytesMax)
    return Error{Errc::too_large, "the node reports too many snapshots of volumes"};
  const auto stored = s.view.record(key(record));
  if (stored ? stored->doc.text == record.doc.text : inventory.volumes.empty()) return Prepared(Answer{});
  model::RecordsChanged event;
  add_condition(event, key(record), s.view);
  event.records = {std::move(record)};
  return Prepared(Write{std::move(event), Answer{}});
}

void add_snapshot_orders(const model::StateView& view, const NodeId& node, model::NodeOrders& out) {
  out.has_inventory = true;
  view.each<model::VolumeDeployment>([&](const model::VolumeDeployment& deployment) {
    if (is_awaiting(deployment, view)) out.awaiting.push_back({deployment.ns, deployment.mark.job});
    if (deployment.node != node || !deployment.since.at.set()) return;
    out.stamp += deployment.name() + "@" + std::to_string(deployment.mark.version) + " ";
    auto& order = out.deployments.emplace_back(deployment);
    if (model::is_followed(view, deployment)) order.since = {};
  });
  if (const auto* inventory = view.get<model::NodeInventory>(node.text))
    for (const auto& stored : inventory->volumes)
      if (!stored.snapshots.empty() && !can_come_back(stored, view))
        out.stamp += "deleted:" + out.deleted.emplace_back(stored.id) + " ";
}

std::vector<health::Suspicion> snapshot_problems(const model::StateView& view) {
  std::vector<health::Suspicion> out;
  view.each<model::NodeInventory>([&](const model::NodeInventory& inventory) {
    const auto node = view.node(inventory.node);
    if (!node || node->away()) return;
    for (const auto& stored : inventory.volumes) {
      const auto* volume =
          stored.fault.empty() ? nullptr : view.get<model::DynamicHostVolume>(stored.ns + "/" + stored.id);
      if (volume == nullptr || !volume->snapshots) continue;
      out.push_back(
          {{.id = "volume/" + volume->ns + "/" + volume->name + "/" + volume->id.substr(0, 8) +
                  "/snapshots/" + node->name,
            .kind = health::ObjectKind::volume,
            .ns = volume->ns,
            .name = volume->name,
            .object_id = volume->id,
            .cause = health::CauseKind::snapshots_missing,
            .summary = "volume " + volume->name + (volume->ns == "default" ? "" : " in " + volume->ns) +
                       ": snapshots are missing",
            .detail = "on " + node->name + ": " + stored.fault,
            .remedy = "Remove that cause, or shorten `keep`. This lists what is left: " +
                      model::volume_command("copies", volume->ns, volume->id)},
           kSnapshotProblemDelay});
    }
  });
  return out;
}

}  // namespace core::server
