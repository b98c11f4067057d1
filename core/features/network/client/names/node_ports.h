// SPDX-License-Identifier: MPL-2.0
// Decides which of the node's own ports are open to groups. A job can name any port in the host's network,
// also one on which a program of the node listens. So a port is open only while a task of the allocation
// that names it listens there, and nothing else does.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "core/base/backoff.h"
#include "core/client/io.h"
#include "core/model/network/ipv4.h"

namespace core::client::names {

// A TCP or UDP socket in the node's network that waits for peers, and not only on the loopback address.
struct NodeSocket {
  std::string id;           // unique, also across boots
  model::Ipv4 address = 0;  // 0: all
  std::int64_t port = 0;
  AllocId owner = {};  // empty: none was found
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &NodeSocket::id);
    visit("Address", &NodeSocket::address);
    visit("Port", &NodeSocket::port);
    visit("Owner", &NodeSocket::owner);
  }
  friend bool operator==(const NodeSocket&, const NodeSocket&) = default;
};

class NodePorts {
 public:
  using Place = std::pair<model::Ipv4, std::int64_t>;  // as in ClusterRules::open_ports
  struct Look {
    std::set<std::int64_t> ports;
    std::vector<AllocId> allocs;    // the possible owners
    std::set<std::string> settled;  // sockets whose owner need not be searched, which is costly
  };

  // `saved`: sockets() of an earlier agent.
  explicit NodePorts(std::vector<NodeSocket> saved = {}) : sockets_(std::move(saved)) {}

  // These two return whether open() may have changed. `named` is empty once the allocation has ended.
  bool see(const AllocId& id, std::vector<Place> named, Instant now);
  bool take(const Result<std::vector<NodeSocket>>& found, Instant now);
  // Answered by take().
  std::optional<Look> look_if_due(Instant now);
  std::optional<Instant> next_look() const;

  std::set<Place> open() const;
  const std::vector<NodeSocket>& sockets() const { return sockets_; }

 private:
  std::vector<Place> places_of(const NodeSocket& socket) const;

  std::map<AllocId, std::vector<Place>> named_;
  std::vector<NodeSocket> sockets_;
  bool looking_ = false;
  Instant look_at_ = Instant::min(), hurry_until_ = Instant::min();
  // A search misses a task that the agent has not found again yet, or whose process forks just then.
  Instant search_at_ = Instant::min();
  Backoff searches_{100ms, 30s};
};

}  // namespace core::client::names
