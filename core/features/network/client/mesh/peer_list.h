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
  // Sets the range and the subnet after the saved list was lost. They apply until a server answers.
  void assume(const model::Ipv4Range& range, const model::Ipv4Range& subnet);
  // Whether a missing range means that the network is off.
  bool known() const { return range_ || left_ || !position_.cluster.empty(); }
  // Forgets everything but the node's own subnet.
  void leave();
  // Drops the lingering peers once kRestoreGrace has passed. Returns whether it did.
  bool expire(Instant now);

  Saved saved() const;
  const model::PeerPosition& position() const { return position_; }
  std::optional<model::Ipv4Range> range() const { return range_; }
  // The node's own subnet. The node keeps a subnet that the servers do not list, unless another node has got
  // it.
  std::optional<model::Ipv4Range> subnet() const;
  const std::string& seen() const { return seen_; }
  // All peers, including this node.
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
