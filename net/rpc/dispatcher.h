// SPDX-License-Identifier: MPL-2.0
// Maps each method to its handler, and to the roles that may call it.
#pragma once

#include <functional>
#include <vector>

#include "net/rpc/reply.h"

namespace net::rpc {

// A set of roles: one bit each.
using Roles = unsigned;
constexpr Roles bit(Role role) { return 1u << static_cast<unsigned>(role); }
inline constexpr Roles kServers = bit(Role::server);
inline constexpr Roles kClients = bit(Role::client);
inline constexpr Roles kAgents = kServers | kClients;
inline constexpr Roles kAnyone = kAgents | bit(Role::cli);  // in this cluster
inline constexpr Roles kNeighbours = bit(Role::neighbour);

class Dispatcher {
 public:
  using OnRequest = std::function<void(Inbound)>;
  using OnNotice = std::function<void(core::ByteView body, const Peer&)>;

  // REQUIRES: no handler for this method yet.
  void on_request(Method method, Roles allowed, OnRequest handler);
  void on_notice(Method method, Roles allowed, OnNotice handler);
  // Requests for which `check` returns an error are answered with it, and do not reach their handler.
  void guard(std::function<core::Status(Method)> check) { check_ = std::move(check); }

  // Errc::unsupported for an unknown method, denied if the peer's role may not call it.
  void request(Inbound inbound) const;
  // Unknown or forbidden notices are dropped, because a notice gets no response.
  void notice(Method method, core::ByteView body, const Peer& peer) const;

 private:
  struct Entry {
    Roles allowed = 0;
    OnRequest on_request;
    OnNotice on_notice;
  };
  Entry& entry(Method method);
  const Entry* find(Method method) const;

  std::vector<Entry> entries_;  // indexed by method: the numbers are small
  std::function<core::Status(Method)> check_;
};

}  // namespace net::rpc
