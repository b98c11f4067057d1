// SPDX-License-Identifier: MPL-2.0
#include "agent/server/rpc_listener.h"

#include <utility>

#include "core/server/cluster/member_names.h"
#include "core/server/rpc/methods.h"
#include "core/server/rpc/rpc_rights.h"

namespace agent::server {
namespace {

namespace cs = core::server;
using net::rpc::Inbound;

}  // namespace

core::Result<std::unique_ptr<RpcListener>> RpcListener::listen(
    net::uv::Loop& loop, const net::uv::Address& address, net::rpc::ServerOptions options,
    RpcService& service, const std::function<void(net::rpc::Dispatcher&)>& serve_peers, core::Logger logger) {
  std::unique_ptr<RpcListener> listener(new RpcListener(loop, service, logger));
  auto* self = listener.get();
  self->region_ = options.hello.cluster;
  for (const auto& request : cs::rpc_requests())
    self->dispatcher_.on_request(
        request.method, net::rpc::kAnyone,
        service.driver().work().queued([self](Inbound inbound) { self->on_request(std::move(inbound)); }));
  self->dispatcher_.on_request(
      cs::WatchAssignment::kMethod, net::rpc::kAgents,
      service.driver().work().queued([self](Inbound inbound) { self->on_watch(std::move(inbound)); }));
  serve_peers(self->dispatcher_);
  self->server_ = std::make_unique<net::rpc::Server>(loop, self->dispatcher_, std::move(options));
  self->server_->on_refused([self](const net::uv::Address& from, const core::Error& error) {
    self->turned_away("connection refused", from, error);
  });
  self->server_->on_gone([self](const net::rpc::Peer& peer, const core::Error& error) {
    self->turned_away("connection broken off", peer.address, error);
  });
  self->server_->on_peer([self](const net::rpc::Peer& peer) {
    self->service_.connected();
    if (peer.hello.role == net::rpc::Role::server && self->on_server_) self->on_server_();
    if (peer.hello.role != net::rpc::Role::client) return;
    if (auto* client = self->server_->find(peer.id))
      (void)client->notify(cs::kServersNotice, self->service_.servers());
  });
  auto listening = self->server_->listen(address);
  if (!listening.ok()) return core::within("failed to start RPC listener", std::move(listening).error());
  return listener;
}

// If a client's connection is too full for the notice, the client gets the list when it connects again.
void RpcListener::servers_changed() {
  const auto servers = service_.servers();
  server_->each([&](net::rpc::Connection& peer) {
    if (peer.peer().hello.role == net::rpc::Role::client) (void)peer.notify(cs::kServersNotice, servers);
  });
}

void RpcListener::turned_away(const std::string& sentence, const net::uv::Address& from,
                              const core::Error& error) {
  // Disconnecting is normal: no warning for that.
  const bool left = error.code == core::Errc::unavailable || error.code == core::Errc::io;
  if (!left) {
    const auto kind = refusals_.try_emplace({sentence, error.code}, log_, sentence).first;
    return kind->second.note(from.ip, error, loop_.now());
  }
  LOG(log_, debug, sentence, {"from", net::uv::to_string(from)}, {"error", error});
}

void RpcListener::on_request(Inbound inbound) {
  std::shared_ptr<cs::Cancellation> cancellation;
  if (inbound.method == cs::Query::kMethod) {
    cancellation = std::make_shared<cs::Cancellation>();
    inbound.reply.on_cancelled([cancellation] { cancellation->cancel(cs::Cancellation::Mode::drop); });
  }
  RpcService::Done answer = [reply = inbound.reply, place = service_.driver().work().occupy(inbound.method)](
                                const core::Result<core::Bytes>& body) {
    body.ok() ? reply.ok(*body) : reply.fail(body.error());
  };
  if (inbound.method == cs::RegisterNode::kMethod)
    answer = lifetime_.guard([this, from = inbound.peer.address,
                              answer = std::move(answer)](core::Result<core::Bytes> body) mutable {
      if (!body.ok() &&
          (body.error().code == core::Errc::in_use || body.error().code == core::Errc::rejected))
        turned_away("registration refused", from, body.error());
      answer(std::move(body));
    });
  service_.call(inbound.method, inbound.body,
                {cs::certified_by(inbound.peer.names, region_), inbound.peer.address.ip}, cancellation,
                std::move(answer));
}

// The leader may have answered a registration that this server has not applied yet.
void RpcListener::on_watch(Inbound inbound) {
  const auto opened = open_watch(inbound.body, inbound.peer.id, inbound.reply);
  if (opened.ok()) return;
  if (opened.error().code != core::Errc::not_found) return inbound.reply.fail(opened.error());
  const auto again = lifetime_.guard(
      [this, body = core::Bytes(inbound.body), peer = inbound.peer.id, reply = inbound.reply] {
        if (reply.cancelled()) return;
        if (const auto status = open_watch(body, peer, reply); !status.ok()) reply.fail(status.error());
      });
  auto& driver = service_.driver();
  driver.barrier([&driver, again, reply = inbound.reply](const core::Result<cs::Answer>& current) {
    current.ok() ? driver.work().run(cs::Lane::assignments, again) : reply.fail(current.error());
  });
}

core::Status RpcListener::open_watch(core::ByteView body, net::rpc::PeerId peer,
                                     const net::rpc::Reply& reply) {
  const auto number = next_watch_++;
  const auto end = lifetime_.guard([this, number] { end_watch(number); });
  auto watch = service_.watch(body, [this, reply, end](const core::Result<core::Bytes>& item) {
    if (item.ok()) return (void)reply.item(*item);
    loop_.defer(end);
    reply.fail(item.error());
  });
  if (!watch.ok()) return watch.error();
  watchers_.emplace(std::pair((*watch)->node(), number), peer);
  watches_.emplace(number, std::move(*watch));
  reply.on_cancelled(end);
  return core::ok_status();
}

void RpcListener::end_watch(std::uint64_t number) {
  if (const auto watch = watches_.extract(number)) watchers_.erase({watch.mapped()->node(), number});
}

net::rpc::Connection* RpcListener::connection_of(const core::NodeId& node) {
  net::rpc::Connection* newest = nullptr;
  for (auto at = watchers_.lower_bound({node, 0}); at != watchers_.end() && at->first.first == node; ++at)
    if (watches_.at(at->first.second)->holds_node()) newest = server_->find(at->second);
  return newest;
}

}  // namespace agent::server
