// SPDX-License-Identifier: MPL-2.0
#include "net/rpc/server.h"

#include <deque>
#include <unordered_map>
#include <utility>
#include <vector>

#include "core/base/limits.h"
#include "net/uv/tcp.h"
#include "net/uv/timer.h"
#include "net/uv/worker.h"

namespace net::rpc {

struct Server::State {
  uv::Loop& loop;
  const Dispatcher& dispatcher;
  ServerOptions options;
  std::function<void(const Peer&)> on_peer;
  std::function<void(const Peer&, const core::Error&)> on_gone;
  std::function<void(const uv::Address&, const core::Error&)> on_refused;

  // Of TLS handshakes: after a restart all clients connect at once, and Raft must go on meanwhile.
  std::optional<uv::Worker> arithmetic;
  PeerId last_id = 0;
  std::unordered_map<PeerId, std::unique_ptr<Connection>> connections;
  std::unordered_map<std::string, std::size_t> per_address;
  // Connections whose peers have not introduced themselves yet, by deadline. Entries of peers that have done
  // so meanwhile are skipped.
  std::deque<std::pair<core::Instant, PeerId>> strangers;
  uv::Timer stranger_timer;
  std::vector<uv::TcpListener> listeners;

  State(uv::Loop& on, const Dispatcher& to, ServerOptions with)
      : loop(on),
        dispatcher(to),
        options(std::move(with)),
        stranger_timer(on, [this] { drop_strangers(); }) {}

  void accept(uv::Stream stream) {
    const auto address = stream.peer();
    if (address.ip.empty()) return;  // the peer disconnected before we accepted
    auto& count = per_address[address.ip];
    if (options.connections_per_address_max != 0 && count >= options.connections_per_address_max) {
      if (on_refused) on_refused(address, {core::Errc::busy, "too many connections from this address"});
      return;
    }
    ++count;
    const auto id = ++last_id;
    strangers.emplace_back(loop.now() + options.handshake_timeout, id);
    if (!stranger_timer.armed()) stranger_timer.arm(strangers.front().first);
    if (!arithmetic && options.tls != nullptr && options.tls->settings.on())
      arithmetic.emplace(
          loop, uv::Worker::Options{.name = "rpc-tls", .queue_max = core::limits::kTlsHandshakesMax});
    connections[id] = std::make_unique<Connection>(
        loop, std::move(stream),
        Connection::Options{Side::accepted, id, &options.hello, options.credentials, options.reserved,
                            options.tls, false, arithmetic ? &*arithmetic : nullptr},
        handlers(id));
  }
  Connection::Handlers handlers(PeerId id) {
    return {.on_open =
                [this](const Peer& peer) {
                  if (on_peer) on_peer(peer);
                },
            .on_request = [this](Inbound inbound) { dispatcher.request(std::move(inbound)); },
            .on_notice = [this](Method method, core::ByteView body,
                                const Peer& peer) { dispatcher.notice(method, body, peer); },
            .on_closed = [this, id](core::Error error) { remove(id, error); }};
  }
  void remove(PeerId id, const core::Error& error) {
    const auto node = connections.extract(id);
    ASSERT(!node.empty());
    const Peer& peer = node.mapped()->peer();
    const auto count = per_address.find(peer.address.ip);
    ASSERT(count != per_address.end());
    if (--count->second == 0) per_address.erase(count);
    if (!node.mapped()->introduced()) {
      if (on_refused) on_refused(peer.address, error);
    } else if (on_gone) {
      on_gone(peer, error);
    }
  }
  void drop_strangers() {
    const auto now = loop.now();
    while (!strangers.empty() && strangers.front().first <= now) {
      const auto id = strangers.front().second;
      strangers.pop_front();
      const auto found = connections.find(id);
      if (found != connections.end() && !found->second->introduced())
        remove(id, {core::Errc::timeout, "the RPC handshake timed out"});
    }
    if (!strangers.empty()) stranger_timer.arm(strangers.front().first);
  }
};

Server::Server(uv::Loop& loop, const Dispatcher& dispatcher, ServerOptions options)
    : state_(new State(loop, dispatcher, std::move(options))) {}
Server::~Server() {
  state_->on_peer = nullptr;
  state_->on_gone = nullptr;
  state_->on_refused = nullptr;
  // Handlers whose requests are cancelled now may still call find(): the connections are no longer in the
  // table.
  const auto dropped = std::exchange(state_->connections, {});
}

core::Result<uv::Address> Server::listen(const uv::Address& address) {
  TRY(auto listener,
      uv::TcpListener::listen(state_->loop, address, [state = state_.get()](uv::Stream stream) {
        state->accept(std::move(stream));
      }));
  const auto local = listener.local();
  state_->listeners.push_back(std::move(listener));
  return local;
}

Connection* Server::find(PeerId peer) {
  const auto found = state_->connections.find(peer);
  return found == state_->connections.end() ? nullptr : found->second.get();
}

void Server::each(const std::function<void(Connection&)>& visit) const {
  for (const auto& [id, connection] : state_->connections)
    if (connection->is_open()) visit(*connection);
}

void Server::close_unfit() {
  std::vector<std::pair<PeerId, core::Error>> unfit;
  each([&](Connection& connection) {
    if (auto fit = connection.check_tls(); !fit.ok()) unfit.emplace_back(connection.peer().id, fit.error());
  });
  for (const auto& [id, why] : unfit)
    if (auto* connection = find(id)) connection->close(why);
}

void Server::on_peer(std::function<void(const Peer&)> fn) { state_->on_peer = std::move(fn); }
void Server::on_gone(std::function<void(const Peer&, const core::Error&)> fn) {
  state_->on_gone = std::move(fn);
}
void Server::on_refused(std::function<void(const uv::Address&, const core::Error&)> fn) {
  state_->on_refused = std::move(fn);
}
std::size_t Server::connections() const { return state_->connections.size(); }

}  // namespace net::rpc
