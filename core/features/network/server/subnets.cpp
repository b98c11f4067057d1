// SPDX-License-Identifier: MPL-2.0
#include "core/features/network/server/subnets.h"

#include <utility>

#include "core/base/assert.h"
#include "core/model/access/members.h"
#include "core/model/stored_record.h"

namespace core::server {
namespace {

const model::RecordKey kPeersRoundRecord{model::RecordKind::cluster, "network/round"};
constexpr std::size_t kPeersPerWrite = 256;

model::RecordsChanged::Condition unchanged_record(const model::StateView& view, const model::RecordKey& key) {
  const auto stored = view.record(key);
  return {key, stored ? stored->modify_index : Index{}};
}

bool held_by_other(const std::map<std::string, NodeId>& holders, const std::string& what,
                   const NodeId& node) {
  const auto holder = holders.find(what);
  return holder != holders.end() && holder->second != node;
}

}  // namespace

void Subnets::rebuild(const model::StateView& view, std::string first_range, Instant now) {
  *this = Subnets();
  first_range_ = std::move(first_range);
  view.each_record(model::RecordKind::cluster, [&](const model::RecordPtr& record) { note(*record, false); });
  if (all_doubtful_ || !doubtful_.empty() || !first_range_.empty()) agenda.look_by(leader::Whole::all, now);
}

void Subnets::on_change(const model::Change& change, Instant now) {
  const auto& fact = change.fact;
  if (const auto* changed = fact.get_if<model::RecordChanged>()) note(*changed->record, false);
  if (const auto* removed = fact.get_if<model::RecordRemoved>()) note(*removed->record, true);
  if (const auto* node = fact.get_if<model::NodeChanged>(); node != nullptr && range_)
    doubtful_.insert(node->node->id);
  if (const auto* gone = fact.get_if<model::NodeRemoved>(); gone != nullptr && range_)
    doubtful_.insert(gone->node);
  if (all_doubtful_ || !doubtful_.empty()) agenda.look_by(leader::Whole::all, now);
}

void Subnets::note(const model::Record& record, bool removed) {
  if (record.kind != model::RecordKind::cluster) return;
  if (record.name == model::kNetworkRecord.name) {
    const auto network = model::decode_record<model::ClusterNetwork>(record);
    range_ = network.ok() && !removed ? network->active_range() : std::nullopt;
    all_doubtful_ = true;
    first_range_.clear();
  } else if (auto peer = model::peer_in(record)) {
    const auto node = peer->node;
    note_peer(node, removed ? std::nullopt : std::move(peer));
  } else if (record.name.starts_with(model::kMemberRecords)) {
    if (const auto member = model::decode_record<model::ClusterMember>(record); member.ok())
      note_member(member->id, {member->node, member->removed || removed});
  }
}

void Subnets::note_peer(const NodeId& node, std::optional<model::NetworkPeer> peer) {
  if (const auto old = peers_.extract(node)) {
    holders_.subnets.erase(old.mapped().subnet);
    holders_.keys.erase(old.mapped().key);
    if (!peer || peer->key != old.mapped().key || peer->subnet != old.mapped().subnet)
      doubtful_.merge(std::exchange(refused_, {}));
  }
  doubtful_.insert(node);
  if (!peer) return;
  holders_.subnets[peer->subnet] = holders_.keys[peer->key] = node;
  peers_.emplace(node, std::move(*peer));
}

void Subnets::note_member(const std::string& member, Binding binding) {
  const auto before = std::exchange(members_[member], binding);
  if (const auto old = bound_.find(before.node); old != bound_.end()) {
    old->second.erase(member);
    if (old->second.empty()) bound_.erase(old);
  }
  if (!binding.node.empty()) bound_[binding.node].insert(member);
  for (const auto& node : {before.node, binding.node})
    if (range_ && !node.empty()) doubtful_.insert(node);
}

std::optional<std::string> Subnets::member_of(const NodeId& node) const {
  const auto bound = bound_.find(node);
  if (bound == bound_.end()) return std::string();
  for (const auto& member : bound->second)
    if (!members_.at(member).removed) return member;
  return std::nullopt;
}

// Empty if none is free.
std::string Subnets::subnet_for(const model::NetworkPeer& offer, const Holders& batch) const {
  ASSERT(range_);
  const auto fits = [&](const std::string& text) {
    const auto subnet = model::Ipv4Range::parse(text);
    return subnet && model::is_node_subnet(*range_, *subnet) &&
           !held_by_other(holders_.subnets, text, offer.node) && !batch.subnets.contains(text);
  };
  if (const auto own = peers_.find(offer.node); own != peers_.end() && fits(own->second.subnet))
    return own->second.subnet;
  if (fits(offer.subnet)) return offer.subnet;
  const auto count = model::subnet_count(*range_), first = model::first_subnet_choice(*range_, offer.node);
  for (std::uint32_t i = 0; i < count; ++i)
    if (auto text = model::subnet_at(*range_, (first + i) % count).text(); fits(text)) return text;
  return "";
}

std::optional<model::NetworkPeer> Subnets::wanted(const model::StateView& view, const NodeId& id,
                                                  Holders& batch) {
  refused_.erase(id);
  const auto node = range_ ? view.node(id) : nullptr;
  const auto member = member_of(id);
  auto peer = node && member ? model::offer_of(*node) : std::nullopt;
  if (!peer) return std::nullopt;
  peer->member = *member;
  peer->subnet = subnet_for(*peer, batch);
  // WireGuard knows a peer by its key. A node that offered another node's key would cut that node off.
  if (peer->subnet.empty() || held_by_other(holders_.keys, peer->key, id) || batch.keys.contains(peer->key)) {
    refused_.insert(id);
    return std::nullopt;
  }
  batch.subnets[peer->subnet] = batch.keys[peer->key] = id;
  return peer;
}

std::optional<model::RecordsChanged> Subnets::advance(const model::StateView& view, Instant now) {
  if (agenda.take_due(now).empty()) return std::nullopt;
  model::RecordsChanged change{
      .only_if = {unchanged_record(view, model::kNetworkRecord)}, .records = {}, .removed = {}};
  if (!first_range_.empty()) {
    change.records.push_back(model::ClusterNetwork{true, first_range_}.record());
    agenda.await_outcome(leader::Whole::all);
    return change;
  }
  if (std::exchange(all_doubtful_, false)) {
    for (const auto& [node, peer] : peers_) doubtful_.insert(node);
    if (range_) view.each_node([&](const model::NodePtr& node) { doubtful_.insert(node->id); });
  }
  Holders batch;
  for (auto at = doubtful_.begin();
       at != doubtful_.end() && change.records.size() + change.removed.size() < kPeersPerWrite;) {
    const auto peer = wanted(view, *at, batch);
    const auto stored = peers_.find(*at);
    if (stored == peers_.end() ? !peer : peer == stored->second) {
      at = doubtful_.erase(at);
      continue;
    }
    if (peer)
      change.records.push_back(to_record(*peer));
    else
      change.removed.push_back(model::peer_key(*at));
    ++at;
  }
  if (doubtful_.empty()) return std::nullopt;
  agenda.await_outcome(leader::Whole::all);
  change.only_if.push_back(unchanged_record(view, kPeersRoundRecord));
  change.records.push_back({.kind = kPeersRoundRecord.kind,
                            .name = kPeersRoundRecord.name,
                            .doc = {R"({"After":)" + to_string(view.index()) + "}"},
                            .create_index = {},
                            .modify_index = {}});
  return change;
}

}  // namespace core::server
