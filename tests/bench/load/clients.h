// SPDX-License-Identifier: MPL-2.0
// Thousands of played clients on one thread. Each has its own connection, registers, sends heartbeats,
// watches its assignment, fetches new allocations and reports them as running. No task is started.
#pragma once

#include <atomic>
#include <cstdint>
#include <thread>

namespace bench {

class Clients {
 public:
  struct Counts {
    std::atomic<std::uint64_t> connected = 0;  // times that a client got the first assignment of a connection
    std::atomic<std::uint64_t> revived = 0;    // heartbeats that changed a status: the node had been down
  };

  // Plays node(first) and the nodes after it, until it is destroyed.
  Clients(int rpc_port, std::uint64_t first, std::uint64_t count);
  ~Clients();
  Clients(const Clients&) = delete;
  Clients& operator=(const Clients&) = delete;

  const Counts& counts() const { return counts_; }
  // All close their connections, and open new ones within one second.
  void reconnect() { reconnects_ = true; }

 private:
  void run(int rpc_port, std::uint64_t first, std::uint64_t count);

  Counts counts_;
  std::atomic<bool> reconnects_ = false, over_ = false;
  std::thread thread_;
};

}  // namespace bench
