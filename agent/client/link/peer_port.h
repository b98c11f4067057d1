// SPDX-License-Identifier: MPL-2.0
// Requests to the agent that has the data: to its HTTP port, or through the servers.
#pragma once

#include <string>

#include "agent/client/link/server_link.h"
#include "net/http/client/client.h"

namespace agent::client {

struct PeerAgent {
  core::NodeId node;
  net::http::Url url;
  std::string token;
  net::tls::ContextPtr tls;  // null without https
};
// `other_agents`: for a peer that speaks https.
core::Result<PeerAgent> peer_at(core::NodeId node, const std::string& address, std::string token,
                                net::tls::ContextPtr other_agents);
void address_to(const PeerAgent& peer, ServerLink& link, bool through_servers, net::http::Outgoing& request);

class PeerPort {
 public:
  // So long the first request to a port may take, if there is another way.
  static constexpr core::Duration kAnswersWithin = std::chrono::seconds(2);

  // `link` must outlive the object. Its destruction cancels the requests.
  PeerPort(net::uv::Loop& loop, ServerLink& link, PeerAgent peer, bool through_servers)
      : link_(link), peer_(std::move(peer)), through_servers_(through_servers), http_(loop) {}

  void send(net::http::Outgoing request, net::uv::Done<net::http::Response> done);

 private:
  ServerLink& link_;
  PeerAgent peer_;
  bool through_servers_;
  net::http::Client http_;
};

}  // namespace agent::client
