// SPDX-License-Identifier: MPL-2.0
// How nodes follow the peers of the cluster network: a stream whose first item brings the node up to date,
// and whose later items are the changes. No item repeats a peer that has not changed, unless it is `whole`.
#pragma once

#include <string>
#include <vector>

#include "core/features/network/model/peer.h"

namespace core::model {

// A state of a cluster. Indexes grow across restores (core/model/settings/epochs.h).
struct PeerPosition {
  std::string cluster = {};
  Index epoch = {}, index = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ClusterID", &PeerPosition::cluster);
    visit("Epoch", &PeerPosition::epoch);
    visit("Index", &PeerPosition::index);
  }
  bool same_history(const PeerPosition& other) const {
    return cluster == other.cluster && epoch == other.epoch;
  }
};

struct WatchPeers {
  static constexpr const char* kName = "Node.WatchPeers";
  static constexpr std::uint16_t kMethod = 161;
  NodeId node;
  std::string secret_id = {};
  PeerPosition known = {};  // index 0: the node wants the whole list
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &WatchPeers::node);
    visit("SecretID", &WatchPeers::secret_id);
    visit("Known", &WatchPeers::known);
  }
};

struct PeerNews {
  PeerPosition position = {};
  std::optional<ClusterNetwork> network = {};  // unset: it was never switched
  bool whole = false;                          // `peers` are all peers
  std::vector<NetworkPeer> peers = {};
  std::vector<NodeId> removed = {};
  // The number of all peers. Servers keep no list of past removals, so a node that has more missed one, and
  // must ask for the whole list.
  std::uint64_t count = 0;
  std::string seen = {};  // in the first item: the IP address from which the node's connection comes
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Position", &PeerNews::position);
    visit("Network", &PeerNews::network);
    visit("Whole", &PeerNews::whole);
    visit("Peers", &PeerNews::peers);
    visit("Removed", &PeerNews::removed);
    visit("Count", &PeerNews::count);
    visit("Seen", &PeerNews::seen);
  }
};

}  // namespace core::model
