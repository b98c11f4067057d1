// SPDX-License-Identifier: MPL-2.0
#include "core/server/cluster/failover.h"

#include <algorithm>

#include "core/model/alloc/absence.h"
#include "core/model/node/advertised.h"
#include "core/model/settings/epochs.h"
#include "core/model/stored_record.h"
#include "core/server/cluster/member_names.h"
#include "core/server/cluster/takeover.h"
#include "core/server/feature_table.h"

namespace core::server {
namespace {

bool is_node_of(const model::Node& node, const FailedServer& server) {
  return node.attributes.find(model::kServerAttribute) == server.id.text;
}

std::set<NodeId> probably_dead(const model::StateView& view, const std::vector<FailedServer>& failed) {
  std::set<NodeId> out;
  const auto members = members_of(view);
  for (const auto& member : members)
    if (member.removed && !member.node.empty()) out.insert(member.node);
  for (const auto& member : members)
    if (!member.removed) out.erase(member.node);  // it has joined again with a new certificate
  if (failed.empty()) return out;
  view.each_node([&](const model::NodePtr& node) {
    if (std::ranges::any_of(failed, [&](const FailedServer& server) { return is_node_of(*node, server); }))
      out.insert(node->id);
  });
  return out;
}

bool holds_lease(const model::AllocPtr& alloc) {
  return !alloc->client_terminal() && model::absence(*alloc).stop_after.has_value();
}

}  // namespace

Suspects find_suspects(const model::StateView& view, const std::vector<FailedServer>& failed) {
  Suspects out{.nodes = probably_dead(view, failed), .unhurried = {}};
  for (const auto& node : out.nodes)
    if (std::ranges::any_of(view.pick_on(node, model::holds_room), holds_lease)) out.unhurried.insert(node);
  call_hooks(&Feature::server, &FeatureTable::add_suspects, view, out);
  return out;
}

bool changes_suspects(const model::Record& record) {
  if (any_hook(&Feature::server, &FeatureTable::changes_suspects, record)) return true;
  if (record.kind != model::RecordKind::cluster) return false;
  if (!record.name.starts_with(kMemberRecords)) return false;
  const auto member = model::decode_record<ClusterMember>(record);
  return member.ok() && member->removed && !member->node.empty();
}

// The first index of an epoch is the time of its restore in microseconds, or more if a clock was wrong.
std::map<NodeId, Duration> expected_nodes(const model::StateView& view, Duration restore_ttl, WallTime now) {
  const auto epoch = model::Epochs::of(view).current();
  const bool restored = epoch != Index{};
  const auto now_us = static_cast<std::uint64_t>(std::max<std::int64_t>(now.ns, 0) / 1000);
  const std::chrono::microseconds since(now_us - std::min(now_us, epoch.value));
  const auto left = restored ? std::max(Duration::zero(), restore_ttl - since) : Duration::zero();
  std::map<NodeId, Duration> out;
  view.each_node([&](const model::NodePtr& node) {
    if (restored && is_written_off(*node))
      out.emplace_hint(out.end(), node->id, Duration(-1));
    else if (node->status != model::NodeStatus::down)
      out.emplace_hint(out.end(), node->id, restored && node->modify_index <= epoch ? restore_ttl : left);
  });
  return out;
}

}  // namespace core::server
