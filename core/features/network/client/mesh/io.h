// SPDX-License-Identifier: MPL-2.0
// The actions of core::client::mesh::Tunnels, and their results.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "core/base/result.h"
#include "core/features/network/client/mesh/host.h"
#include "core/features/network/model/peer_news.h"

namespace core::client::mesh {

// The state that a node keeps on disk, so that it can set up its tunnels while no server answers.
struct Saved {
  model::PeerPosition position = {};
  model::ClusterNetwork network = {};
  std::vector<model::NetworkPeer> peers = {};
  std::string subnet = {};  // the node's own; kept while the network is off
  std::string seen = {};    // PeerNews::seen
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Position", &Saved::position);
    visit("Network", &Saved::network);
    visit("Peers", &Saved::peers);
    visit("Subnet", &Saved::subnet);
    visit("Seen", &Saved::seen);
  }
};

struct DevicePeer {
  std::string endpoint = {};  // WireGuard changes it to the source of the peer's last packet
  std::vector<std::string> subnets = {};
  int keepalive = 0;  // seconds
  bool has_handshake = false;
  std::uint64_t received = 0, sent = 0;  // bytes
};
struct Device {
  std::string key = {};  // the public half
  std::uint16_t port = 0;
  std::map<std::string, DevicePeer> peers = {};  // by key
};

// An ICMP echo through a tunnel.
struct Probe {
  model::Ipv4 to = 0;
  int size = 0;  // of the IP packet
};

// ---- actions. The driver performs one at a time.

// Answered by Looked.
struct Look {};
// Creates the device if it is missing, and gives it the node's key and these settings. Removes all other
// addresses and routes of the device.
struct SetUp {
  model::Ipv4Range range;
  model::Ipv4 address = 0;
  int mtu = 0;
};
struct TearDown {};
struct PeerChange {
  std::string key;
  std::string subnet = {};    // empty: remove the peer
  std::string endpoint = {};  // empty: keep it
  int keepalive = 0;
};
// The driver applies the members in the order of their declaration.
struct Adjust {
  std::vector<PeerChange> peers = {};
  std::map<std::string, int> routes = {};  // the MTU by subnet; 0: remove that route
  std::vector<Probe> probes = {};
  bool empty() const { return peers.empty() && routes.empty() && probes.empty(); }
};
struct Save {
  Saved saved;
};
using Action = std::variant<Look, SetUp, TearDown, Adjust, Save>;

// ---- inputs

struct Looked {
  Host host;
  std::optional<Device> device = {};  // unset: it is missing, or does not answer
  std::vector<Probe> echoes = {};     // the answers to probes since the last look
};
// Answers all other actions, and a Look that has failed.
struct Done {
  Status status;
};
// A server that knows the cluster network has answered a registration or a heartbeat.
struct ServerHeard {
  bool other = false;  // it is not the server that sends the stream of peers
};
struct StreamEnded {};
struct Advertised {
  std::string ip;
};
// The servers have removed this machine or refuse it as a clone, or a development agent ends.
struct Left {};
struct Wake {};
using Input = std::variant<Wake, Looked, Done, ServerHeard, model::PeerNews, StreamEnded, Advertised, Left>;

struct Output {
  std::optional<Action> action;
  // Opens the stream of PeerNews in place of any other, whose end is then not reported.
  std::optional<model::PeerPosition> subscribe;
};

}  // namespace core::client::mesh
