// SPDX-License-Identifier: MPL-2.0
#include "core/leader/csi_claims.h"

#include <algorithm>

#include "core/model/volume/csi_rules.h"

namespace core::leader {

void CsiClaims::forget(const std::string& record) {
  for (const auto& alloc : claims_[record]) {
    ended_.erase(alloc);
    by_alloc_[alloc].erase(record);
    if (by_alloc_[alloc].empty()) by_alloc_.erase(alloc);
  }
  claims_.erase(record);
  for (auto& [node, volumes] : by_node_) volumes.erase(record);
  std::erase_if(by_node_, [](const auto& node) { return node.second.empty(); });
  agenda.erase(record);
}

void CsiClaims::note(const model::CsiVolume& volume, const std::string& record, Instant now) {
  forget(record);
  auto& holders = holders_[record];
  holders.clear();
  for (const auto& [alloc, claim] : volume.claims) {
    if (claim.state != model::CsiClaimState::failed) holders.insert(alloc);
    if (claim.state == model::CsiClaimState::node_detached) continue;  // the controller has to detach it
    by_alloc_[alloc].insert(record);
    claims_[record].insert(alloc);
    by_node_[claim.node].insert(record);
  }
  if (claims_.contains(record)) agenda.set(record, now);
}

void CsiClaims::rebuild(const model::StateView& view, Instant now) {
  *this = CsiClaims(threshold_);
  model::each_csi_volume(view, [&](const model::CsiVolume& volume, const model::RecordPtr& record) {
    note(volume, record->name, now);
  });
}

bool CsiClaims::on_change(const model::Change& change, Instant now) {
  bool freer = false;
  const auto look = [&](const auto& index, const auto& key) {
    if (const auto found = index.find(key); found != index.end())
      for (const auto& record : found->second) agenda.set(record, now);
  };
  if (const auto* record = change.fact.get_if<model::RecordChanged>()) {
    if (record->record->kind != model::RecordKind::csi_volume) return false;
    const auto before = holders_[record->record->name];
    note(model::csi_volume(*record->record), record->record->name, now);
    const auto& after = holders_[record->record->name];
    freer = after.empty() || !std::includes(after.begin(), after.end(), before.begin(), before.end());
  } else if (const auto* gone = change.fact.get_if<model::RecordRemoved>()) {
    if (gone->record->kind != model::RecordKind::csi_volume) return false;
    forget(gone->record->name);
    holders_.erase(gone->record->name);
  } else if (const auto* alloc = change.fact.get_if<model::AllocChanged>()) {
    if (alloc->alloc->client_terminal()) look(by_alloc_, alloc->alloc->id);
  } else if (const auto* lost = change.fact.get_if<model::AllocRemoved>()) {
    look(by_alloc_, lost->alloc);
  } else if (const auto* node = change.fact.get_if<model::NodeChanged>()) {
    look(by_node_, node->node->id);
  } else if (const auto* away = change.fact.get_if<model::NodeRemoved>()) {
    look(by_node_, away->node);
  }
  return freer;
}

std::optional<Duration> CsiClaims::left(const model::StateView& view, const AllocId& id,
                                        const model::CsiClaim& claim, WallTime wall) {
  const auto alloc = view.alloc(id);
  if (alloc && !alloc->client_terminal()) return std::nullopt;
  const auto node = view.node(claim.node);
  const bool unreported = !alloc || alloc->client_status == model::ClientStatus::lost;
  if (node && unreported && model::holds_only_writer(claim)) {
    if (node->away()) return std::nullopt;
    const auto since =
        alloc ? std::max(alloc->modify_time, node->status_updated_at) : node->status_updated_at;
    return std::max(Duration::zero(), threshold_ - (wall - since));
  }
  if (!alloc || !node || node->status == model::NodeStatus::down) return Duration::zero();
  return std::max(Duration::zero(),
                  threshold_ - (wall - ended_.try_emplace(id, alloc->modify_time).first->second));
}

std::vector<model::CsiVolumesChanged::Key> CsiClaims::take_due(const model::StateView& view, Instant now,
                                                               WallTime wall) {
  std::vector<model::CsiVolumesChanged::Key> out;
  for (const auto& name : agenda.take_due(now)) {
    const auto record = view.record({model::RecordKind::csi_volume, name});
    if (!record) continue;
    const auto volume = model::csi_volume(*record);
    for (const auto& [alloc, claim] : volume.claims) {
      const auto wait =
          claim.state == model::CsiClaimState::node_detached ? std::nullopt : left(view, alloc, claim, wall);
      if (!wait) continue;
      if (*wait > Duration::zero()) {
        agenda.look_by(name, now + *wait);
        continue;
      }
      out.push_back({volume.ns, volume.id, alloc});
      agenda.await_outcome(name);
    }
  }
  return out;
}

}  // namespace core::leader
