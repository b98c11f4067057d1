// SPDX-License-Identifier: MPL-2.0
// The cluster network: runs the tunnels of each machine against the servers' peers, and checks both. One
// machine is behind a NAT, one has an address that is dead, and one path loses large packets.
#pragma once

#include <map>
#include <memory>
#include <vector>

#include "core/features/network/server/peer_feed.h"
#include "tests/sim/fleet/fleet.h"
#include "tests/support/tunnel_world.h"

namespace sim::fleet {

class Mesh {
 public:
  explicit Mesh(Fleet& fleet);
  ~Mesh();

  // After the machines are made.
  void set_up();
  // Call every second.
  void look();
  void strike(core::Rng rng);
  std::string check_converged() const;

 private:
  using Hosts = test::TunnelWorld;
  struct Running;
  struct Site {
    Machine& machine;
    Hosts::Host& host;
    std::uint64_t boots = 0;
    std::unique_ptr<Running> running;
    core::Instant unsettled_at = {};  // when the state last lacked its peer, or gave it another subnet
    std::string subnet = {};          // in the state
    std::map<std::string, int> surplus = {};      // for how many seconds its device has had a removed key
    std::map<core::NodeId, int> unreported = {};  // likewise, a blocked peer that it does not name
  };

  void add_site(Machine& machine);
  void follow(const Node& server, const core::server::Applied& applied);
  void look_at(Site& site);
  void carry_out(Site& site, core::client::mesh::Output& out);
  void open_stream(Site& site, const core::model::PeerPosition& known);
  void deliver(Site& site, const core::model::PeerNews& news);
  bool serves(const Node& server, const Machine& machine) const;
  std::string check_peers();
  std::string check_cut_off(Site& site);
  std::string check_reported(Site& site);
  std::string check_traffic();

  Fleet& fleet_;
  bool used_ = false;
  Hosts hosts_;
  std::vector<std::unique_ptr<Site>> sites_;
  std::map<std::string, std::pair<std::uint64_t, core::server::PeerFeed>> feeds_;  // by server, with its life
  std::map<Hosts::Pair, core::Instant> working_since_;
  std::uint64_t restores_ = 0;
  core::Instant restored_at_ = core::Instant::min();
  int revoked_seconds_ = 0;
};

}  // namespace sim::fleet
