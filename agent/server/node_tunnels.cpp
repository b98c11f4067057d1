// SPDX-License-Identifier: MPL-2.0
#include "agent/server/node_tunnels.h"

#include <utility>

#include "core/base/limits.h"
#include "core/server/rpc/methods.h"
#include "core/server/rpc/tunnel_api.h"

namespace agent::server {
namespace {

using core::server::kOpenTunnel;
using core::server::OpenTunnel;
using MadeTunnel = core::Result<net::uv::Stream>;

// A node that has moved to another server may have left a connection here that is dead, but not closed.
constexpr core::Duration kNodeOpensWithin = std::chrono::seconds(4);
constexpr core::Duration kServerOpensWithin = kNodeOpensWithin + std::chrono::seconds(1);

core::Error not_connected() { return {core::Errc::unavailable, "the node is not connected"}; }

}  // namespace

void NodeTunnels::serve(net::rpc::Dispatcher& dispatcher) {
  dispatcher.on_request(kOpenTunnel, net::rpc::kAgents,
                        [this](const net::rpc::Inbound& inbound) { on_request(inbound); });
}

void NodeTunnels::open(const core::NodeId& node, net::uv::Done<net::uv::Stream> done) {
  open_here(node, [this, node, done = std::move(done)](MadeTunnel made) mutable {
    made.ok() ? done(std::move(made)) : open_elsewhere(node, std::move(done));
  });
}

void NodeTunnels::open_here(const core::NodeId& node, net::uv::Done<net::uv::Stream> done) {
  if (auto* connection = hooks_.connection_of(node))
    connection->tunnel(kOpenTunnel, core::to_compact_json(OpenTunnel{node}), kNodeOpensWithin,
                       lifetime_.guard(std::move(done)));
  else
    loop_.defer(lifetime_.guard([done = std::move(done)]() mutable { done(not_connected()); }));
}

void NodeTunnels::open_elsewhere(const core::NodeId& node, net::uv::Done<net::uv::Stream> done) {
  struct Search {
    std::size_t silent = 0;  // servers that have not answered yet
    net::uv::Done<net::uv::Stream> done;
  };
  const auto servers = hooks_.other_servers();
  if (servers.empty()) return done(not_connected());
  const auto search =
      std::make_shared<Search>(Search{servers.size(), std::move(done)});  // shared by the calls
  for (const auto& server : servers)
    pool_.tunnel({server}, kOpenTunnel, core::to_compact_json(OpenTunnel{node}),
                 {.timeout = kServerOpensWithin}, [search](MadeTunnel made) {
                   const bool last = --search->silent == 0;
                   if (search->done && (made.ok() || last))
                     std::exchange(search->done, nullptr)(std::move(made));
                 });
}

void NodeTunnels::on_request(const net::rpc::Inbound& inbound) {
  const auto asked = core::from_json<OpenTunnel>(inbound.body);
  if (!asked.ok()) return inbound.reply.fail(asked.error());
  auto then = [this, asker = inbound.reply](MadeTunnel made) { join(asker, std::move(made)); };
  if (inbound.peer.hello.role == net::rpc::Role::server) return open_here(asked->to, std::move(then));
  const auto known = hooks_.authenticate(asked->node, asked->secret_id);
  known.ok() ? open(asked->to, std::move(then)) : inbound.reply.fail(known.error());
}

void NodeTunnels::join(const net::rpc::Reply& asker, MadeTunnel onward) {
  if (!onward.ok()) return asker.fail(onward.error());
  if (joints_.size() >= core::limits::kTunnelsMax)
    return asker.fail({core::Errc::busy, "this server has reached its limit of tunnels to nodes"});
  auto back = asker.tunnel();
  if (!back.ok()) return;
  const auto number = ++last_joint_;
  joints_.try_emplace(number, net::uv::Splice::End{std::move(*back), {}},
                      net::uv::Splice::End{std::move(*onward), {}},
                      [this, number] { joints_.erase(number); });
}

}  // namespace agent::server
