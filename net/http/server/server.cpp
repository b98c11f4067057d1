// SPDX-License-Identifier: MPL-2.0
#include "net/http/server/server.h"

#include <algorithm>
#include <map>
#include <optional>
#include <unordered_map>
#include <utility>
#include <vector>

#include "core/base/limits.h"
#include "net/http/server/connection.h"
#include "net/tls/handshake.h"
#include "net/uv/tcp.h"
#include "net/uv/timer.h"
#include "net/uv/worker.h"

namespace net::http {
namespace {

// One timer checks all deadlines: cheaper than a timer for each connection, and precise enough.
constexpr core::Duration kSweepMax = std::chrono::seconds(1);
constexpr core::Duration kSweepMin = std::chrono::milliseconds(10);

// What Go's server answers, too.
constexpr std::string_view kNotEncrypted =
    "HTTP/1.0 400 Bad Request\r\n\r\nClient sent an HTTP request to an HTTPS server.\n";

}  // namespace

struct Server::State final : ConnectionOwner {
  uv::Loop& loop;
  Handler handler;
  ServerOptions options;
  std::vector<std::unique_ptr<Connection>> connections;
  std::unordered_map<std::string, std::size_t> per_address;
  std::vector<Connection*> unsettled;  // to settle at the end of the turn
  std::vector<Connection*> settling;   // in this turn; null where the connection was released meanwhile
  uv::Deferred settle_all;
  uv::Timer sweep;
  std::optional<uv::Worker> arithmetic;  // of handshakes
  std::map<std::uint64_t, std::unique_ptr<tls::Handshake>> handshakes;
  std::uint64_t last_handshake = 0;
  std::vector<uv::TcpListener> listeners;
  std::int64_t date_second = -1;
  std::string date_text;  // for date_second

  State(uv::Loop& on, Handler handle_with, ServerOptions with)
      : loop(on),
        handler(std::move(handle_with)),
        options(std::move(with)),
        settle_all(on, [this] { settle_turn(); }),
        sweep(on, [this] { sweep_overdue(); }) {
    if (options.tls)
      arithmetic.emplace(on,
                         uv::Worker::Options{.name = "tls", .queue_max = core::limits::kTlsHandshakesMax});
  }

  const RequestParser::Limits& limits() const override { return options.limits; }
  core::Instant now() const override { return loop.now(); }
  std::string_view date() override {
    constexpr std::int64_t kSecond = 1'000'000'000;
    const auto second = loop.wall().ns / kSecond;
    if (std::exchange(date_second, second) != second) date_text = http_date({second * kSecond});
    return date_text;
  }
  core::Duration idle_timeout() const override { return options.idle_timeout; }
  core::Duration request_timeout() const override { return options.request_timeout; }
  void handle(Request&& request, Responder&& responder) override {
    handler(std::move(request), std::move(responder));
  }

  void settle_later(Connection& connection) override {
    if (std::exchange(connection.settle_scheduled, true)) return;
    unsettled.push_back(&connection);
    settle_all.schedule();
  }
  void settle_turn() {
    std::swap(unsettled, settling);  // handlers called meanwhile schedule for the next turn
    for (auto& entry : settling) {
      auto* const connection = std::exchange(entry, nullptr);
      if (connection == nullptr) continue;
      connection->settle_scheduled = false;
      connection->settle();
    }
    settling.clear();
  }
  std::unique_ptr<Connection> release(Connection& connection) override {
    if (connection.settle_scheduled) {
      std::erase(unsettled, &connection);
      std::replace(settling.begin(), settling.end(), &connection, static_cast<Connection*>(nullptr));
    }
    forget(connection.peer());
    const auto slot = connection.slot;
    auto owned = std::move(connections[slot]);
    ASSERT(owned.get() == &connection);
    if (slot + 1 != connections.size()) {
      connections[slot] = std::move(connections.back());
      connections[slot]->slot = slot;
    }
    connections.pop_back();
    if (connections.empty()) sweep.disarm();
    return owned;
  }

  void forget(const uv::Address& peer) {
    const auto address = per_address.find(peer.ip);
    ASSERT(address != per_address.end());
    if (--address->second == 0) per_address.erase(address);
  }

  void accept(uv::Stream stream, const uv::Address& peer) {
    if (peer.ip.empty()) return;  // the client closed before we accepted
    auto& count = per_address[peer.ip];
    if (options.connections_per_address_max != 0 && count >= options.connections_per_address_max) {
      if (options.tls) return;  // an answer would need a handshake
      core::Bytes refusal;
      auto busy = Response::empty(429);
      busy.headers.set("Retry-After", "1");
      append_head(refusal, {.response = busy, .date = date(), .keep_alive = false});
      stream.write(std::move(refusal));
      return;
    }
    ++count;
    if (options.tls) return shake_hands(std::move(stream), peer);
    serve(std::move(stream), peer);
  }
  void shake_hands(uv::Stream stream, const uv::Address& peer) {
    const auto id = ++last_handshake;
    const auto done = [this, id, peer](core::Result<uv::Stream> encrypted) {
      const auto over = handshakes.extract(id);
      if (encrypted.ok()) return serve(std::move(*encrypted), peer);
      forget(peer);
      if (options.on_bad_handshake) options.on_bad_handshake(peer, encrypted.error());
    };
    handshakes[id] = std::make_unique<tls::Handshake>(
        loop, std::move(stream), std::make_unique<tls::Session>(options.tls),
        tls::Handshake::Options{.timeout = options.handshake_timeout,
                                .worker = &*arithmetic,
                                .answer_to_plain = core::Bytes(kNotEncrypted)},
        done);
  }
  void serve(uv::Stream stream, uv::Address peer) {
    connections.push_back(std::make_unique<Connection>(*this, std::move(stream), std::move(peer)));
    connections.back()->slot = connections.size() - 1;
    if (!sweep.armed()) arm_sweep();
  }
  void arm_sweep() {
    const auto every = std::min(options.idle_timeout, options.request_timeout) / 4;
    sweep.arm(loop.now() + std::clamp(every, kSweepMin, kSweepMax));
  }
  void sweep_overdue() {
    const auto time = loop.now();
    for (std::size_t i = connections.size(); i-- > 0;)
      if (i < connections.size() && connections[i]->overdue(time)) release(*connections[i]);
    if (!connections.empty()) arm_sweep();
  }
};

Server::Server(uv::Loop& loop, Handler handler, ServerOptions options)
    : state_(new State(loop, std::move(handler), std::move(options))) {}

Server::~Server() {
  // release() may call a handler's on_gone, which may answer other requests. So connections are removed one
  // by one, and the rest stay valid.
  while (!state_->connections.empty()) state_->release(*state_->connections.back());
}

core::Result<uv::Address> Server::listen(const uv::Address& address) {
  TRY(auto listener,
      uv::TcpListener::listen(state_->loop, address, [state = state_.get()](uv::Stream stream) {
        const auto peer = stream.peer();
        state->accept(std::move(stream), peer);
      }));
  const auto local = listener.local();
  state_->listeners.push_back(std::move(listener));
  return local;
}

void Server::serve(uv::Stream stream, const uv::Address& from) { state_->accept(std::move(stream), from); }

void Server::set_connections_per_address_max(std::size_t max) {
  state_->options.connections_per_address_max = max;
}
void Server::set_tls(tls::ContextPtr tls) {
  ASSERT(tls != nullptr && state_->options.tls != nullptr);
  state_->options.tls = std::move(tls);
}
std::size_t Server::connections() const { return state_->connections.size(); }

}  // namespace net::http
