// SPDX-License-Identifier: MPL-2.0
#include "core/features/network/server/peer_feed.h"

#include <algorithm>
#include <map>

#include "core/model/settings/epochs.h"

namespace core::server {
namespace {

bool is_peer_record(const model::Record& record) {
  return record.kind == model::RecordKind::cluster && record.name.starts_with(model::kPeerRecords);
}

model::PeerNews news_without_peers(const model::StateView& view, const std::string& cluster) {
  model::PeerNews news{.position = {cluster, model::Epochs::of(view).current(), view.index()}};
  if (view.record(model::kNetworkRecord)) news.network = model::ClusterNetwork::of(view);
  return news;
}

}  // namespace

model::PeerNews first_peer_news(const model::StateView& view, const std::string& cluster,
                                const model::PeerPosition& known) {
  auto news = news_without_peers(view, cluster);
  news.whole = known.index == Index{} || !known.same_history(news.position);
  if (!news.network) return news;
  view.each_record_in(model::NetworkPeer::kPlace, [&](const model::RecordPtr& record) {
    ++news.count;
    if (!news.whole && record->modify_index <= known.index) return;
    if (auto peer = model::peer_in(*record)) news.peers.push_back(std::move(*peer));
  });
  return news;
}

model::PeerNews PeerFeed::first_news(const model::StateView& view, const std::string& cluster,
                                     const model::PeerPosition& known) const {
  auto news = news_without_peers(view, cluster);
  const bool up_to_date = count_ && news.network && known.index != Index{} &&
                          known.same_history(news.position) && changed_ <= known.index &&
                          counted_ <= view.index();
  if (!up_to_date) return first_peer_news(view, cluster, known);
  news.count = *count_;
  return news;
}

void PeerFeed::count_peers(const model::StateView& view) {
  count_ = 0;
  counted_ = view.index();
  view.each_record_in(model::NetworkPeer::kPlace, [&](const model::RecordPtr& record) {
    ++*count_;
    changed_ = std::max(changed_, record->modify_index);
  });
}

std::optional<model::PeerNews> PeerFeed::news_of(const Applied& applied, const std::string& cluster) {
  const auto& view = *applied.view;
  if (applied.replaced) {
    count_peers(view);
    return first_peer_news(view, cluster, {});
  }
  std::map<std::string, model::RecordPtr> touched;  // null: removed
  bool switched = false;
  for (const auto& change : applied.changes) {
    if (const auto* set = change.fact.get_if<model::RecordChanged>()) {
      const auto& record = *set->record;
      switched = switched ||
                 (record.kind == model::kNetworkRecord.kind && record.name == model::kNetworkRecord.name);
      if (!is_peer_record(record)) continue;
      touched[record.name] = set->record;
      changed_ = change.index;
      if (count_ && record.create_index == record.modify_index) ++*count_;
    } else if (const auto* gone = change.fact.get_if<model::RecordRemoved>();
               gone != nullptr && is_peer_record(*gone->record)) {
      touched[gone->record->name] = nullptr;
      if (count_) --*count_;
    }
  }
  if (!count_) count_peers(view);
  if (touched.empty() && !switched) return std::nullopt;
  auto news = news_without_peers(view, cluster);
  counted_ = view.index();
  news.count = *count_;
  for (const auto& [name, record] : touched) {
    if (auto peer = record ? model::peer_in(*record) : std::nullopt)
      news.peers.push_back(std::move(*peer));
    else
      news.removed.push_back(NodeId{name.substr(model::kPeerRecords.size())});
  }
  return news;
}

}  // namespace core::server
