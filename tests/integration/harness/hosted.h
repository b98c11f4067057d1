// SPDX-License-Identifier: MPL-2.0
// Servers on separate hosts of a test network, each with its own data directory: "s0.global" on host 0 and so
// on, all on the default ports. They find each other by gossip, or from a list of addresses.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "tests/integration/harness/cluster.h"
#include "tests/integration/harness/network.h"

namespace integration {

inline constexpr Ports kUsualPorts{4646, 4647, 4648};

struct Hosting {
  int servers = 3;                            // started at once, on the first hosts
  int spare = 0;                              // on the next hosts, for start(); they join the others
  bool listed = false;                        // they find each other by static_peers instead of gossip
  std::string in_server = {}, beside = {};    // HCL for the server block, and outside of it
  std::map<int, std::string> data_dirs = {};  // data directories for some servers; others get a temporary one
};

// A member of the cluster, as logged by a server.
struct Peer {
  std::string id, node, address;
  bool voter = false;
  friend bool operator==(const Peer&, const Peer&) = default;
};
std::vector<Peer> raft_peers(const Agent& by);

class HostedServers {
 public:
  // Waits until there is a leader.
  explicit HostedServers(Network& network, Hosting hosting = {});
  // Resumes paused servers, so that they can end.
  ~HostedServers();

  Agent& operator[](int i) { return *servers_[static_cast<std::size_t>(i)]; }
  // Includes the spare ones.
  int size() const { return static_cast<int>(servers_.size()); }
  std::string rpc(int i) const { return network_.address(i) + ":4647"; }
  std::string serf(int i) const { return network_.address(i) + ":4648"; }
  const std::string& data_dir(int i) const { return data_dirs_[static_cast<std::size_t>(i)]; }
  void start(int i);
  // Sends SIGKILL and waits until the process has ended.
  void kill(int i);
  // Changes the address of its host. REQUIRES: the server is not running.
  void readdress(int i);
  // The leader according to this server; -1 if it knows none, or does not answer.
  int leader_seen_by(int i);
  // The leader according to a majority of all servers ever started; -1 if there is none.
  int leader();
  // A running server that is neither the leader nor in `but`; waits until there is a leader.
  int follower(const std::vector<int>& but = {});
  // The member at this address, as `by` knows it; waits until it does.
  std::optional<Peer> peer(int by, const std::string& address);
  // Waits until all running servers agree that there are so many voters.
  bool voters_become(int count);
  // Waits until all running servers see this one as "alive", "failed" or "left".
  bool becomes_everywhere(int i, const std::string& status);

 private:
  std::string config(int i) const;

  Network& network_;
  Hosting hosting_;
  std::vector<std::unique_ptr<Directory>> directories_;
  std::vector<std::string> data_dirs_;
  std::vector<std::unique_ptr<Agent>> servers_;
  int started_ = 0;
};

}  // namespace integration
