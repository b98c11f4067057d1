// SPDX-License-Identifier: MPL-2.0
// Thousands of played clients on one thread. Each has its own connection, registers, sends heartbeats,
// watches its assignment, fetches new allocations and reports them (played_tasks.h). It chooses its server,
// and another after a failure, with the code of a real client. No task is started.
#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <optional>
#include <thread>
#include <vector>

#include "core/model/network/ipv4.h"
#include "net/tls/context.h"

namespace bench {

class Clients {
 public:
  struct Options {
    std::vector<int> rpc_ports;                  // of at most three servers
    std::uint64_t first = 0, count = 0;          // plays node(first) and the nodes after it
    std::vector<net::tls::ContextPtr> tls = {};  // one for each client; none: no TLS
    // The range of the cluster network. If it is set, the clients are small machines in that network, and
    // their tasks are lifelike.
    std::optional<core::model::Ipv4Range> network = {};
    bool tasks_end = false;  // at once; only without `network`
  };
  struct Counts {
    std::atomic<std::uint64_t> connected = 0;  // times that a client got the first assignment of a watch
    std::atomic<std::uint64_t> revived = 0;    // heartbeats that changed a status: the node had been down
    std::atomic<std::uint64_t> dialed = 0;     // connections that were made
    std::atomic<std::uint64_t> failed = 0;     // heartbeats, fetches and reports
    std::atomic<std::uint64_t> beats = 0;      // that were answered
    std::atomic<std::uint64_t> healthy = 0;    // allocations that the servers have accepted as that
    std::atomic<std::uint64_t> following = 0;  // clients with a stream of the network's peers
    std::array<std::atomic<std::uint64_t>, 3> watching{};  // clients that have their assignment, by server
  };

  // They play until the object is destroyed.
  explicit Clients(Options options);
  ~Clients();
  Clients(const Clients&) = delete;
  Clients& operator=(const Clients&) = delete;

  const Counts& counts() const { return counts_; }
  // All close their connections, and open new ones within one second.
  void reconnect() { reconnects_ = true; }
  // From now on they follow the peers of the cluster network, and those with groups in it follow its names.
  // Only one fetches the whole lists. The others go on from there, like agents that have them on disk.
  void follow_network() { follows_ = true; }

 private:
  void run();

  Options options_;
  Counts counts_;
  std::atomic<bool> reconnects_ = false, follows_ = false, over_ = false;
  std::thread thread_;
};

}  // namespace bench
