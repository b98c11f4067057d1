// SPDX-License-Identifier: MPL-2.0
// The regions that gossip knows, and the way to reach them: a request for another region is answered by one
// of its living servers. One connection per region is used for as long as it works; it carries any number
// of requests.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "agent/server/cluster/gossip_host.h"
#include "net/relay/asker.h"
#include "net/rpc/client_pool.h"

namespace agent::server {

class Regions {
 public:
  // `gossip` outlives it. `own`: the region of this server. `options`: how it introduces itself to others.
  Regions(net::uv::Loop& loop, const GossipHost& gossip, std::string own, net::rpc::PoolOptions options,
          core::Rng rng)
      : loop_(loop), gossip_(gossip), own_(std::move(own)), options_(std::move(options)), rng_(rng) {}

  // Regions with living servers, and our own, sorted by name.
  std::vector<std::string> names() const;
  // Errors in Nomad's words if it has any: "No path to region".
  void pass_on(const std::string& region, const net::http::Request& request,
               const net::http::Responder& responder, net::relay::Hooks hooks);
  // The same for one server of this region, given by its id or name. `in_raft`: its address in Raft, for
  // servers that do not gossip. Errc::not_found if neither knows it.
  void pass_to(const std::string& server, std::optional<net::uv::Address> in_raft,
               const net::http::Request& request, const net::http::Responder& responder,
               net::relay::Hooks hooks);
  // An RPC request that may be repeated.
  void request(const std::string& region, net::rpc::Method method, core::Bytes body, core::Duration timeout,
               net::uv::Done<core::Bytes> done);
  // When a server failed or left: repeats the requests that wait for it at another server, if they are reads.
  void heard(const core::gossip::MemberEvent& event);

 private:
  // `again`: the request, if it may be repeated once at other servers when all of the first ones are lost.
  void ask(const std::string& region, const net::http::Request& request,
           const net::http::Responder& responder, net::relay::Hooks hooks,
           const std::shared_ptr<const net::http::Request>& again);
  std::vector<net::uv::Address> servers_of(const std::string& region);
  net::rpc::ClientPool& pool_of(const std::string& region);

  net::uv::Loop& loop_;
  const GossipHost& gossip_;
  std::string own_;
  net::rpc::PoolOptions options_;
  core::Rng rng_;
  std::map<std::string, net::rpc::ClientPool> pools_;  // by region
};

}  // namespace agent::server
