// SPDX-License-Identifier: MPL-2.0
#include "core/features/network/client/mesh/peer_list.h"

#include <utility>

namespace core::client::mesh {

PeerList::PeerList(NodeId self, Saved saved)
    : self_(std::move(self)),
      position_(std::move(saved.position)),
      range_(saved.network.active_range()),
      subnet_(std::move(saved.subnet)),
      seen_(std::move(saved.seen)) {
  for (const auto& peer : saved.peers) peers_.emplace(peer.node, peer);
  if (saved.network.enabled && !range_) position_ = {};  // the range is damaged
}

void PeerList::assume(const model::Ipv4Range& range, const model::Ipv4Range& subnet) {
  range_ = range;
  subnet_ = subnet.text();
  assumed_ = true;
}

PeerList::Taken PeerList::take(const model::PeerNews& news, Instant now) {
  const auto& next = news.position;
  const bool first = position_.cluster.empty();
  const bool lags = next.cluster == position_.cluster && next.index < position_.index;
  if (lags || next.cluster.empty()) return Taken::ignored;
  const bool restored = !first && !position_.same_history(next);
  if (restored && !news.whole) return Taken::incomplete;
  if (!news.seen.empty()) seen_ = news.seen;
  // A development agent begins with the range that its server is about to store.
  if (news.network || !first || assumed_) {
    const auto range = news.network ? news.network->active_range() : std::nullopt;
    if (restored && range == range_) {
      for (auto& [node, peer] : peers_) lingering_.insert_or_assign(node, std::move(peer));
      linger_until_ = now + kRestoreGrace;
    }
    if (std::exchange(range_, range) != range) lingering_.clear();
  }
  position_ = next;
  if (news.whole) peers_.clear();
  for (const auto& node : news.removed) peers_.erase(node);
  for (const auto& peer : news.peers) put(peer);
  return peers_.size() == news.count ? Taken::taken : Taken::incomplete;
}

void PeerList::put(const model::NetworkPeer& peer) {
  peers_.insert_or_assign(peer.node, peer);
  if (peer.node == self_)
    subnet_ = peer.subnet;
  else if (peer.subnet == subnet_)
    subnet_.clear();
  std::erase_if(lingering_, [&](const auto& one) {
    return one.first == peer.node || one.second.subnet == peer.subnet || one.second.key == peer.key;
  });
}

void PeerList::leave() {
  *this = PeerList(self_, {.subnet = subnet_});
  left_ = true;
}

bool PeerList::expire(Instant now) {
  if (lingering_.empty() || now < linger_until_) return false;
  lingering_.clear();
  return true;
}

Saved PeerList::saved() const {
  Saved out{.position = position_, .subnet = subnet_, .seen = seen_};
  if (range_) out.network = {true, range_->text()};
  for (const auto& [node, peer] : peers_) out.peers.push_back(peer);
  return out;
}

std::optional<model::Ipv4Range> PeerList::subnet() const {
  const auto own = model::Ipv4Range::parse(subnet_);
  return own && range_ && model::is_node_subnet(*range_, *own) ? own : std::nullopt;
}

}  // namespace core::client::mesh
