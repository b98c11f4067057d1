// SPDX-License-Identifier: MPL-2.0
#include "agent/client/link/peer_port.h"

#include "agent/client/alloc_dir/alloc_data.h"

namespace agent::client {

core::Result<PeerAgent> peer_at(core::NodeId node, const std::string& address, std::string token,
                                net::tls::ContextPtr other_agents) {
  TRY(auto url, net::http::parse_url(address, 4646, net::http::Schemes::http_and_https));
  if (url.https && !other_agents)
    return core::Error{core::Errc::unsupported,
                       "the node with the data uses HTTPS, and this agent has no usable tls.ca_file"};
  if (!url.https) other_agents = nullptr;
  return PeerAgent{std::move(node), std::move(url), std::move(token), std::move(other_agents)};
}

void address_to(const PeerAgent& peer, ServerLink& link, bool through_servers, net::http::Outgoing& request) {
  request.headers.set(kDataTokenHeader, peer.token);
  request.tls = peer.tls;
  if (through_servers)
    request.detour = [&link, node = peer.node](net::uv::Done<net::uv::Stream> made) {
      link.tunnel(node, std::move(made));
    };
}

void PeerPort::send(net::http::Outgoing request, net::uv::Done<net::http::Response> done) {
  address_to(peer_, link_, through_servers_, request);
  http_.send(peer_.url.server, std::move(request), std::move(done));
}

}  // namespace agent::client
