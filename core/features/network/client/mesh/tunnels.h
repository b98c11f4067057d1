// SPDX-License-Identifier: MPL-2.0
// Keeps a node's WireGuard device in line with the peers of the cluster network.
//
//   look ─┬─> set up or tear down the device ─> look
//         └─> adjust peers, routes; probe ─> save ─> wait for news or for the next look
//
// Every decision follows from a look at the host, so a device that was changed or has ended is repaired, and
// one that an earlier agent has left is taken over without a pause in its traffic.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "core/base/backoff.h"
#include "core/features/network/client/mesh/contact.h"
#include "core/features/network/client/mesh/link.h"
#include "core/features/network/client/mesh/peer_list.h"
#include "core/model/node/node.h"

namespace core::client::mesh {

struct Identity {
  NodeId node;
  std::string key;   // the public half
  std::string host;  // NetworkPeer::host
  std::string device;
  std::uint16_t port = 0;
  std::string advertised = {};
  // If true, the device is created before there is a peer, unless the node advertises a loopback address.
  bool expects_peers = true;
  bool new_key = false;     // none was stored, so no peer knows it yet
  bool was_member = false;  // an earlier agent has left network files, possibly damaged
};
// Unique on a host also across network namespaces, which share the sockets of wireguard-go.
std::string device_name(const NodeId& node);
bool is_tunnel_device(std::string_view name);

// The attributes and conditions that the node reports to the servers.
struct Report {
  std::map<std::string, std::string> attributes = {};
  std::optional<model::Condition> fault = {}, unreachable = {};
  // Returns whether the node has changed.
  bool put_into(model::Node& node) const;
  friend bool operator==(const Report&, const Report&) = default;
};

class Tunnels {
 public:
  using Input = mesh::Input;
  using Output = mesh::Output;
  using Wake = mesh::Wake;
  struct Moment {
    Instant at;
    WallTime wall;
  };
  // In a larger cluster a node watches this many neighbours, and the tunnels that are in use.
  static constexpr std::size_t kWatchedPeers = 64;

  // `first`: a look, so that link() and report() are right from the start. Needed only if the network is on,
  // or the device exists.
  Tunnels(Identity self, Saved saved, std::optional<Looked> first);

  Output step(const Input& input, const Moment& now);
  std::optional<Instant> next_deadline() const;
  const Link& link() const { return link_; }
  const Report& report() const { return report_; }
  const PeerList& list() const { return list_; }
  // The network is off, and the device is gone.
  bool at_rest() const { return !list_.range() && doing_ == Doing::nothing && !look_at_; }

 private:
  enum class Doing : std::uint8_t { nothing, looking, setting_up, tearing_down, adjusting, saving };
  enum class Stream : std::uint8_t { unsupported, open, closed };

  void on(const Wake&, Instant, Output&) {}
  void on(const Looked& looked, Instant now, Output& out);
  void on(const Done& done, Instant now, Output& out);
  void on(const ServerHeard& heard, Instant now, Output& out);
  void on(const model::PeerNews& news, Instant now, Output& out);
  void on(const StreamEnded&, Instant now, Output& out);
  void on(const Advertised& advertised, Instant now, Output& out);
  void on(const Left&, Instant now, Output& out);
  void recover_from_device(const Host& host);
  void note_failure(std::string cause);
  void note_success();
  void subscribe(Output& out);
  void begin(Doing doing, Action action, Output& out);
  void do_what_is_due(Instant now, Output& out);

  std::vector<const model::NetworkPeer*> remote_peers() const;
  bool needs_tunnels() const;
  model::NetworkPeer own_offer() const;
  bool is_set_up(const Looked& looked, const SetUp& wanted) const;
  std::optional<SetUp> wanted_device(bool present) const;
  Adjust review_peers(const Looked& looked, int mtu, Instant now);
  std::string obstacle() const;
  void publish();

  Identity self_;
  PeerList list_;
  std::optional<Host> host_;                 // at the last look
  std::map<std::string, Contact> contacts_;  // by key
  std::set<NodeId> unreachable_;
  std::map<NodeId, int> losses_;  // in percent
  std::vector<model::Ipv4Range> silent_;
  bool has_remote_ = false;
  std::optional<model::Ipv4> device_address_;  // unset: the device does not work
  std::string failure_;                        // why the device does not work; set after repeated failures
  unsigned failures_ = 0;                      // in a row
  bool current_ = false;                       // the list was confirmed by a server since the start
  Doing doing_ = Doing::nothing;
  bool just_set_up_ = false;
  std::optional<Instant> look_at_, save_at_;
  Instant set_up_at_ = Instant::min(), saved_at_ = Instant::min();
  Backoff set_up_backoff_{100ms, 15s}, stream_backoff_{200ms, 10s};
  Stream stream_ = Stream::unsupported;
  Instant subscribe_at_{};
  bool needs_whole_ = false;
  Link link_;
  Report report_;
};

}  // namespace core::client::mesh
