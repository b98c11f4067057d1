// SPDX-License-Identifier: MPL-2.0
#include "core/server/cluster/takeover.h"

#include <algorithm>
#include <set>

#include "core/model/node/advertised.h"
#include "core/model/settings/trial.h"
#include "core/server/cluster/backups.h"
#include "core/server/cluster/member_names.h"
#include "core/server/feature_table.h"

namespace core::server {
namespace {

model::NodePtr written_off_node(model::Node node, bool trial) {
  if (node.status != model::NodeStatus::down) {
    node.status = model::NodeStatus::disconnected;
    node.status_updated_at = {};
  }
  if (trial) node.http_addr.clear();
  return std::make_shared<const model::Node>(std::move(node));
}

void isolate_trial(const model::StateView& restored, Takeover& out) {
  const auto forget = [&](const model::RecordPtr& record) { out.records[key(*record)] = nullptr; };
  call_hooks(&Feature::server, &FeatureTable::isolate_trial, restored, out);
  if (const auto backup = restored.record(kBackupRecord)) forget(backup);
  // A controller plugin would detach them from the nodes that count as down.
  restored.each_record(model::RecordKind::csi_volume, forget);
  restored.each_record(model::RecordKind::csi_listing, forget);
  out.records[model::kTrialRecord] =
      std::make_shared<const model::Record>(cluster_record(model::kTrialRecord, "{}"));
}

}  // namespace

Takeover plan_takeover(const model::StateView& replaced, const model::StateView& restored,
                       const model::SnapshotRestored& event) {
  Takeover out{.trial = event.trial || model::is_trial(replaced)};
  if (!out.trial && !event.takeover) return out;
  std::set<NodeId> revoked;
  for (auto& member : members_of(restored)) {
    const auto name = member_key(member.id);
    if (member.removed || replaced.record(name) || (!out.trial && member.role != MemberRole::server))
      continue;
    member.removed = true;
    auto record = cluster_record(name, to_json(member));
    if (const auto stored = restored.record(name)) record.create_index = stored->create_index;
    out.records[name] = std::make_shared<const model::Record>(std::move(record));
    revoked.insert(member.node);
  }
  restored.each_node([&](const model::NodePtr& node) {
    if (const auto own = replaced.node(node->id); own && !own->http_addr.empty()) return;
    if (out.trial || revoked.contains(node->id) ||
        !node->attributes.find(model::kServerAttribute).value_or("").empty())
      out.written_off.push_back(written_off_node(*node, out.trial));
  });
  std::ranges::sort(out.written_off, {}, [](const model::NodePtr& node) { return node->id; });
  if (out.trial) isolate_trial(restored, out);
  return out;
}

Status check_takeover(const model::StateView& replaced, const model::StateView& restored,
                      const model::SnapshotRestored& event) {
  if (model::is_trial(replaced)) return ok_status();
  if (!event.trial && model::is_trial(restored))
    return Error{Errc::rejected, "the snapshot is of a trial cluster, so it can only be restored as a trial"};
  if (!event.trial) return ok_status();
  bool used = replaced.record(kRecoveryRecord) != nullptr;
  replaced.each_job([&](const model::JobPtr&) { used = true; });
  if (!used) return ok_status();
  return Error{Errc::rejected,
               "only a new cluster can become a trial: use `nomad cluster init -restore -trial`"};
}

}  // namespace core::server
