// SPDX-License-Identifier: MPL-2.0
// A node's copy of the network's switch and peers, which follows the servers' news.
#pragma once

#include <map>
#include <optional>

#include "core/base/time.h"
#include "core/features/network/client/mesh/io.h"

namespace core::client::mesh {

class PeerList {
 public:
  // After a restore, peers that the snapshot lacks are kept this long: they register again meanwhile.
  static constexpr Duration kRestoreGrace = 60s;

  PeerList(NodeId self, Saved saved);

  enum class Taken : std::uint8_t {
    ignored,  // the server lags behind
    taken,
    incomplete  // a removal was missed, so the whole list is needed
  };
  Taken take(const model::PeerNews& news, Instant now);
  // Stands in for a lost list until a server is heard.
  void assume(const model::Ipv4Range& range, const model::Ipv4Range& subnet);
  // Whether a missing range means that the network is off.
  bool known() const { return range_ || left_ || !position_.cluster.empty(); }
  // Forgets everything but the node's own subnet.
  void leave();
  // Ends the grace of a restore if it is time. Returns whether it did.
  bool expire(Instant now);

  Saved saved() const;
  const model::PeerPosition& position() const { return position_; }
  std::optional<model::Ipv4Range> range() const { return range_; }
  // The node's own. It keeps one that the servers do not list, unless they have given it to another node.
  std::optional<model::Ipv4Range> subnet() const;
  const std::string& seen() const { return seen_; }
  // The node itself is among them.
  const std::map<NodeId, model::NetworkPeer>& peers() const { return peers_; }
  const std::map<NodeId, model::NetworkPeer>& lingering() const { return lingering_; }

 private:
  void put(const model::NetworkPeer& peer);

  NodeId self_;
  model::PeerPosition position_;
  std::optional<model::Ipv4Range> range_;
  std::string subnet_, seen_;
  std::map<NodeId, model::NetworkPeer> peers_, lingering_;
  Instant linger_until_{};
  bool assumed_ = false, left_ = false;
};

}  // namespace core::client::mesh
