// SPDX-License-Identifier: MPL-2.0
#include "core/model/volume/csi_rules.h"

#include <algorithm>

#include "core/base/limits.h"
#include "core/model/stored_record.h"

namespace core::model {
namespace {

bool on_one_node(std::string_view access_mode) { return access_mode.starts_with("single-node"); }

// Whether the claim counts against others: failed ones do not.
bool holds(const CsiClaim& claim) { return claim.state != CsiClaimState::failed; }

bool shares_node(const CsiVolume& volume, const AllocId& alloc, const CsiClaim& claim) {
  return std::any_of(volume.claims.begin(), volume.claims.end(), [&](const auto& other) {
    return other.first != alloc && other.second.node == claim.node &&
           other.second.state == CsiClaimState::taken;
  });
}

template <class Words>
bool is_csi_word(std::string_view text, const Words& words) {
  return std::find(words.begin(), words.end(), text) != words.end();
}

Status check_capability(const CsiCapability& capability) {
  if (!is_csi_word(capability.access_mode, kCsiAccessModes))
    return invalid("unknown access mode " + quoted(capability.access_mode));
  if (!is_csi_word(capability.attachment_mode, kCsiAttachmentModes))
    return invalid("unknown attachment mode " + quoted(capability.attachment_mode));
  return ok_status();
}

}  // namespace

RecordKey csi_key(std::string_view ns, std::string_view id) {
  return {RecordKind::csi_volume, std::string(ns) + "/" + std::string(id)};
}

Record to_record(const CsiVolume& volume) {
  auto key = csi_key(volume.ns, volume.id);
  return {.kind = key.kind,
          .name = std::move(key.name),
          .doc = {to_json(volume)},
          .create_index = {},
          .modify_index = {}};
}

CsiVolume csi_volume(const Record& record) { return volume_or_failed<CsiVolume>(record); }

CsiVolumePtr find_csi_volume(const StateView& view, std::string_view ns, std::string_view id) {
  const auto record = view.record(csi_key(ns, id));
  return record ? std::make_shared<const CsiVolume>(csi_volume(*record)) : nullptr;
}

void each_csi_volume(const StateView& view,
                     const std::function<void(const CsiVolume&, const RecordPtr&)>& visit) {
  view.each_record(RecordKind::csi_volume,
                   [&](const RecordPtr& record) { visit(csi_volume(*record), record); });
}

Status validate(const CsiVolume& volume, bool create) {
  if (volume.id.empty()) return invalid("missing volume ID");
  if (volume.id.size() > limits::kIdBytesMax) return invalid("the volume's ID is too long");
  if (volume.ns.empty()) return invalid("missing namespace");
  if (volume.plugin_id.empty()) return invalid("missing plugin ID");
  if (!create && volume.external_id.empty()) return invalid("missing external ID");
  if (!create && !volume.snapshot_id.empty())
    return invalid("snapshot_id can be set only when a volume is created, not when it is registered");
  if (volume.capabilities.empty())
    return invalid("must include at least one capability block with an access and an attachment mode");
  for (const auto& capability : volume.capabilities) TRY(check_capability(capability));
  if (volume.capacity_min < 0 || volume.capacity_max < 0)
    return invalid("capacity_min and capacity_max must not be negative");
  if (volume.capacity_max > 0 && volume.capacity_min > volume.capacity_max)
    return invalid("capacity_min must not be larger than capacity_max");
  if (!volume.snapshot_id.empty()) return invalid("snapshots of volumes are not supported by this release");
  return ok_status();
}

bool has_many_writers(std::string_view access_mode) { return access_mode == "multi-node-multi-writer"; }

bool only_reads(std::string_view access_mode) { return access_mode.ends_with("reader-only"); }

bool holds_only_writer(const CsiClaim& claim) {
  return claim.write && !has_many_writers(claim.mode.access_mode) &&
         (claim.state == CsiClaimState::attaching || claim.state == CsiClaimState::taken);
}

std::string csi_refusal(const CsiVolume& volume, const CsiClaim& request,
                        const std::function<bool(const AllocId&)>& ignored) {
  const auto& mode = request.mode.access_mode;
  if (volume.state != CsiVolumeState::ready ||
      std::find(volume.capabilities.begin(), volume.capabilities.end(), request.mode) ==
          volume.capabilities.end() ||
      (request.write && only_reads(mode)))
    return "CSI volume " + volume.id +
           (request.write ? " is unschedulable or is read-only"
                          : " is unschedulable or has exhausted its available reader claims");
  for (const auto& [alloc, claim] : volume.claims) {
    if (!holds(claim) || ignored(alloc)) continue;
    const bool elsewhere = !request.node.empty() && claim.node != request.node;
    const bool fits = claim.mode == request.mode && !(elsewhere && on_one_node(mode)) &&
                      !(request.write && claim.write && !has_many_writers(mode));
    if (!fits)
      return "CSI volume " + volume.id +
             (request.write ? " has exhausted its available writer claims"
                            : " is unschedulable or has exhausted its available reader claims");
  }
  return {};
}

void take_csi_claim(CsiVolume& volume, const AllocId& alloc, CsiClaim claim) {
  const auto known = volume.claims.find(alloc);
  if (known != volume.claims.end() && holds(known->second)) {
    known->second.write = known->second.write || claim.write;
    return;
  }
  claim.failure.clear();
  claim.publish_context.clear();
  claim.state = volume.controller_required ? CsiClaimState::attaching : CsiClaimState::taken;
  for (const auto& [other, there] : volume.claims) {
    if (there.node != claim.node || there.state != CsiClaimState::taken) continue;
    claim.state = CsiClaimState::taken;  // the volume is attached to this node already
    claim.publish_context = there.publish_context;
  }
  volume.claims[alloc] = std::move(claim);
}

void release_csi_claim(CsiVolume& volume, const AllocId& alloc) {
  const auto known = volume.claims.find(alloc);
  if (known == volume.claims.end() || known->second.state == CsiClaimState::node_detached) return;
  auto& claim = known->second;
  // In state "attaching" the controller may have attached the volume already: it must be detached, too.
  const bool attached = claim.state != CsiClaimState::failed && volume.controller_required;
  if (attached && !shares_node(volume, alloc, claim))
    claim.state = CsiClaimState::node_detached;
  else
    volume.claims.erase(known);
}

void finish_csi_attach(CsiVolume& volume, const AllocId& alloc,
                       const std::map<std::string, std::string>& context, const std::string& failure) {
  const auto known = volume.claims.find(alloc);
  if (known == volume.claims.end() || known->second.state != CsiClaimState::attaching) return;
  const auto node = known->second.node;
  for (auto& [other, claim] : volume.claims) {
    if (claim.node != node || claim.state != CsiClaimState::attaching) continue;
    claim.state = failure.empty() ? CsiClaimState::taken : CsiClaimState::failed;
    claim.failure = failure;
    claim.publish_context = context;
  }
}

void finish_csi_detach(CsiVolume& volume, const AllocId& alloc, const std::string& failure) {
  const auto known = volume.claims.find(alloc);
  if (known == volume.claims.end() || known->second.state != CsiClaimState::node_detached) return;
  if (failure.empty())
    volume.claims.erase(known);
  else
    known->second.failure = failure;
}

std::map<std::string, CsiPlugin> csi_plugins(const StateView& view) {
  std::map<std::string, CsiPlugin> out;
  const auto add = [&](const Node& node, const CsiPluginInfo& info, bool controller) {
    auto& plugin = out[info.plugin_id];
    plugin.id = info.plugin_id;
    if (!info.provider.empty()) plugin.provider = info.provider;
    if (!info.provider_version.empty()) plugin.version = info.provider_version;
    plugin.controller_required = plugin.controller_required || info.requires_controller;
    plugin.attaches = plugin.attaches || (info.controller && info.controller->attach_detach);
    const bool healthy = info.healthy && node.status == NodeStatus::ready;
    (controller ? plugin.controllers_healthy : plugin.nodes_healthy) += healthy ? 1 : 0;
    auto& there = (controller ? plugin.controllers : plugin.nodes)[node.id];
    there = info;
    there.healthy = healthy;
    if (plugin.create_index == Index{} || node.create_index < plugin.create_index)
      plugin.create_index = node.create_index;
    plugin.modify_index = std::max(plugin.modify_index, node.modify_index);
  };
  view.each_node([&](const NodePtr& node) {
    for (const auto& [id, info] : *node->csi_controllers) add(*node, info, true);
    for (const auto& [id, info] : *node->csi_nodes) add(*node, info, false);
  });
  return out;
}

NodeId csi_controller(const CsiPlugin& plugin) {
  for (const auto& [node, info] : plugin.controllers)
    if (info.healthy) return node;
  return {};
}

}  // namespace core::model
