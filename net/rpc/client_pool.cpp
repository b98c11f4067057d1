// SPDX-License-Identifier: MPL-2.0
#include "net/rpc/client_pool.h"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include "core/base/backoff.h"
#include "net/uv/lifetime.h"
#include "net/uv/tcp.h"
#include "net/uv/timer.h"

namespace net::rpc {
namespace {

// One server: connected, connecting, or waiting before the next attempt.
//   idle -> dialing -> greeting -> vetting -> up; any failure -> backing off -> (next call) dialing
struct Dialed {
  std::optional<uv::TcpConnect> dial;
  std::unique_ptr<Connection> connection;  // from greeting on
  bool admitted = false;                   // vetted
  std::optional<uv::Timer> limit;          // on the time from dialing to up
  core::Instant not_before{};              // no new attempt before this time
  std::string why;                         // why the last attempt or connection failed
  std::optional<core::Backoff> backoff;    // unset while it answers
  std::vector<CallId> waiting;             // calls that wait for the outcome of this attempt
};

struct PoolCall {
  std::vector<uv::Address> servers;
  std::size_t next = 0;  // index of the server to try next
  Method method = 0;
  core::Bytes body;
  CallOptions options;
  core::Instant deadline = core::Instant::max();
  uv::Done<core::Bytes> done;
  uv::Done<core::Unit> ended;
  uv::Done<uv::Stream> opened;  // of a tunnel
  Connection::OnItem on_item;
  bool items_came = false;
  core::Error last{core::Errc::unavailable,
                   "no servers: this agent knows no server address to send the request to"};
  std::optional<uv::Address> running_at;
  CallId running = 0;
  std::optional<uv::Timer> limit;  // while the call waits; a connection keeps the deadline itself
};

std::unique_ptr<PoolCall> pool_call(std::vector<uv::Address> servers, Method method, core::Bytes body,
                                    CallOptions options) {
  auto call = std::make_unique<PoolCall>();
  call->servers = std::move(servers);
  call->method = method;
  call->body = std::move(body);
  call->options = options;
  return call;
}

}  // namespace

struct ClientPool::State {
  uv::Loop& loop;
  PoolOptions options;
  core::Rng rng;
  std::function<void(const uv::Address&, const Peer&)> on_up;
  std::function<void(const uv::Address&, const core::Error&)> on_down, on_failed;
  CallId last_id = 0;
  PeerId last_peer = 0;
  std::map<CallId, std::unique_ptr<PoolCall>> calls;
  std::map<uv::Address, Dialed> servers;
  uv::Lifetime lifetime;

  State(uv::Loop& on, PoolOptions with, core::Rng draws) : loop(on), options(std::move(with)), rng(draws) {}

  CallId add(std::unique_ptr<PoolCall> call);
  void advance(CallId id);
  void run(CallId id, PoolCall& call, const uv::Address& address, Dialed& server);
  void on_outcome(CallId id, core::Result<core::Bytes> result);
  void finish(CallId id, core::Result<core::Bytes> result);

  bool ready(const Dialed& server) const {
    return server.connection != nullptr && server.connection->is_open() && server.admitted;
  }
  bool dialing(const Dialed& server) const {
    return server.dial || (server.connection != nullptr && !ready(server));
  }
  void dial(const uv::Address& address, Dialed& server, bool without_tls = false);
  void greet(const uv::Address& address, uv::Stream stream, bool without_tls);
  void on_closed(const uv::Address& address, core::Error error);
  void vet(const uv::Address& address);
  void up(const uv::Address& address);
  void down(const uv::Address& address, const core::Error& error);
  Connection* connection_of(CallId id);
};

// ---- servers -------------------------------------------------------------------------------------

void ClientPool::State::dial(const uv::Address& address, Dialed& server, bool without_tls) {
  server.limit.emplace(loop, [this, address] {
    down(address, {core::Errc::timeout, "connect to " + to_string(address) + ": timed out"});
  });
  server.limit->arm(loop.now() + options.dial_timeout);
  server.dial.emplace(loop, address, options.dial_timeout,
                      [this, address, without_tls](core::Result<uv::Stream> stream) {
                        if (!stream.ok()) return down(address, stream.error());
                        greet(address, std::move(stream).value(), without_tls);
                      });
}

void ClientPool::State::greet(const uv::Address& address, uv::Stream stream, bool without_tls) {
  auto& server = servers[address];
  server.dial.reset();
  Connection::Handlers handlers{
      .on_open = [this, address](const Peer&) { vet(address); },
      .on_closed = [this, address](core::Error error) { on_closed(address, std::move(error)); }};
  if (options.dispatcher != nullptr) {
    handlers.on_request = [to = options.dispatcher](Inbound inbound) { to->request(std::move(inbound)); };
    handlers.on_notice = [to = options.dispatcher](Method method, core::ByteView body, const Peer& peer) {
      to->notice(method, body, peer);
    };
  }
  server.admitted = false;
  server.connection = std::make_unique<Connection>(
      loop, std::move(stream),
      Connection::Options{Side::dialed, ++last_peer, &options.hello, options.credentials, options.reserved,
                          options.tls, without_tls},
      std::move(handlers));
}

void ClientPool::State::on_closed(const uv::Address& address, core::Error error) {
  auto& server = servers[address];
  if (server.connection->peer_lacks_tls() && !options.tls->settings.required()) {
    const auto gone = std::move(server.connection);
    return dial(address, server, true);
  }
  error.detail = to_string(address) + ": " + error.detail;
  down(address, error);
}

void ClientPool::State::vet(const uv::Address& address) {
  if (!options.vet) return up(address);
  auto& connection = *servers[address].connection;
  options.vet(connection, [this, address](const core::Result<core::Unit>& fit) {
    auto& server = servers[address];
    if (server.connection == nullptr) return;
    if (!fit.ok()) return server.connection->close(fit.error());
    if (!server.admitted && server.connection->is_open()) up(address);
  });
}

void ClientPool::State::up(const uv::Address& address) {
  auto& server = servers[address];
  server.admitted = true;
  server.limit.reset();
  server.backoff.reset();
  const auto waiting = std::exchange(server.waiting, {});
  // On a later turn, because this runs while the connection reads.
  loop.defer(lifetime.guard([this, waiting] {
    for (const auto id : waiting) advance(id);
  }));
  if (on_up) on_up(address, server.connection->peer());
}

void ClientPool::State::down(const uv::Address& address, const core::Error& error) {
  auto& server = servers[address];
  if (!server.backoff) server.backoff.emplace(options.backoff_min, options.backoff_max);
  const auto delay = server.backoff->next();
  server.why = error.detail;
  server.not_before = loop.now() + delay / 2 + rng.jitter(delay);
  server.dial.reset();
  server.limit.reset();
  const auto gone = std::move(server.connection);
  const auto waiting = std::exchange(server.waiting, {});
  for (const auto id : waiting)
    if (const auto call = calls.find(id); call != calls.end()) call->second->last = error;
  // On a later turn: the calls may dial again, and this may run inside the last callback of `gone`.
  loop.defer(lifetime.guard([this, waiting] {
    for (const auto id : waiting) advance(id);
  }));
  if (on_down) on_down(address, error);
}

// ---- calls ---------------------------------------------------------------------------------------

CallId ClientPool::State::add(std::unique_ptr<PoolCall> call) {
  const auto id = ++last_id;
  if (call->options.timeout > core::Duration(0)) call->deadline = loop.now() + call->options.timeout;
  auto& added = *calls.emplace(id, std::move(call)).first->second;
  for (const auto& address : added.servers) {
    auto& server = servers[address];
    if (!ready(server)) break;
    ++added.next;
    run(id, added, address, server);
    return id;
  }
  loop.defer(lifetime.guard([this, id] { advance(id); }));
  return id;
}

// Tries the call's next server, or ends it when there is none left.
void ClientPool::State::advance(CallId id) {
  const auto found = calls.find(id);
  if (found == calls.end() || found->second->running_at) return;
  auto& call = *found->second;
  const auto now = loop.now();
  if (now >= call.deadline) return finish(id, core::Error{core::Errc::timeout, "no answer in time"});
  while (call.next < call.servers.size()) {
    const auto& address = call.servers[call.next];
    auto& server = servers[address];
    if (ready(server)) {
      ++call.next;
      return run(id, call, address, server);
    }
    if (!dialing(server) && now < server.not_before) {
      ++call.next;
      call.last = {core::Errc::unavailable, server.why};
      continue;
    }
    if (!dialing(server)) dial(address, server);
    server.waiting.push_back(id);
    // `next` stays: when this attempt ends, the call looks at the same server again, which is then up or
    // backing off.
    if (call.deadline == core::Instant::max() || call.limit) return;
    call.limit.emplace(loop, [this, id] {
      finish(id, core::Error{core::Errc::timeout, "no answer in time"});
    });
    return call.limit->arm(call.deadline);
  }
  finish(id, core::Error{core::Errc::unavailable, call.last.detail});
}

void ClientPool::State::run(CallId id, PoolCall& call, const uv::Address& address, Dialed& server) {
  call.limit.reset();
  call.running_at = address;
  const auto left = call.deadline == core::Instant::max()
                        ? core::Duration(0)
                        : std::max(call.deadline - loop.now(), core::Duration(1));
  if (call.opened) {
    call.running =
        server.connection->tunnel(call.method, call.body, left, [this, id](core::Result<uv::Stream> tunnel) {
          if (!tunnel.ok()) return on_outcome(id, std::move(tunnel).error());
          if (const auto node = calls.extract(id)) node.mapped()->opened(std::move(tunnel));
        });
  } else if (call.on_item) {
    call.running = server.connection->open(
        call.method, call.body, left,
        [this, id](core::ByteView item) {
          const auto found = calls.find(id);
          if (found == calls.end()) return;
          found->second->items_came = true;
          const auto on_item = found->second->on_item;  // it may cancel the call
          on_item(item);
        },
        [this, id](core::Status status) {
          on_outcome(id, status.ok() ? core::Result<core::Bytes>(core::Bytes{})
                                     : core::Result<core::Bytes>(std::move(status).error()));
        });
  } else {
    call.running = server.connection->request(
        call.method, call.body, left,
        [this, id](core::Result<core::Bytes> result) { on_outcome(id, std::move(result)); });
  }
}

void ClientPool::State::on_outcome(CallId id, core::Result<core::Bytes> result) {
  const auto found = calls.find(id);
  if (found == calls.end()) return;
  auto& call = *found->second;
  if (!result.ok() && on_failed) on_failed(*call.running_at, result.error());
  // Try again only if the connection itself broke, not if the server answered with the same error code.
  const auto server = servers.find(*call.running_at);
  const bool broke = server == servers.end() || server->second.connection == nullptr ||
                     server->second.connection->is_closed();
  const bool again = !result.ok() && broke && !call.items_came &&
                     (result.error().code == core::Errc::unavailable ||
                      (result.error().code == core::Errc::unknown_fate && call.options.repeatable));
  if (!again) return finish(id, std::move(result));
  call.last = result.error();
  call.running_at.reset();
  loop.defer(lifetime.guard([this, id] { advance(id); }));
}

void ClientPool::State::finish(CallId id, core::Result<core::Bytes> result) {
  const auto node = calls.extract(id);
  ASSERT(!node.empty());
  auto& call = *node.mapped();
  if (call.done) return call.done(std::move(result));
  if (call.opened) return call.opened(std::move(result).error());
  if (call.ended) call.ended(result.ok() ? core::ok_status() : core::Status(std::move(result).error()));
}

Connection* ClientPool::State::connection_of(CallId id) {
  const auto found = calls.find(id);
  if (found == calls.end() || !found->second->running_at) return nullptr;
  const auto server = servers.find(*found->second->running_at);
  return server == servers.end() ? nullptr : server->second.connection.get();
}

// ---- public interface ----------------------------------------------------------------------------

ClientPool::ClientPool(uv::Loop& loop, PoolOptions options, core::Rng rng)
    : state_(std::make_unique<State>(loop, std::move(options), rng)) {}
ClientPool::~ClientPool() = default;

CallId ClientPool::request(std::vector<uv::Address> servers, Method method, core::Bytes body,
                           CallOptions options, uv::Done<core::Bytes> done) {
  auto call = pool_call(std::move(servers), method, std::move(body), options);
  call->done = std::move(done);
  return state_->add(std::move(call));
}

CallId ClientPool::open(std::vector<uv::Address> servers, Method method, core::Bytes body,
                        CallOptions options, Connection::OnItem on_item, uv::Done<core::Unit> done) {
  ASSERT(on_item);
  auto call = pool_call(std::move(servers), method, std::move(body), options);
  call->on_item = std::move(on_item);
  call->ended = std::move(done);
  return state_->add(std::move(call));
}

CallId ClientPool::tunnel(std::vector<uv::Address> servers, Method method, core::Bytes body,
                          CallOptions options, uv::Done<uv::Stream> done) {
  auto call = pool_call(std::move(servers), method, std::move(body), options);
  call->opened = std::move(done);
  return state_->add(std::move(call));
}

void ClientPool::cancel(CallId call) {
  const auto found = state_->calls.find(call);
  if (found == state_->calls.end()) return;
  auto* connection = state_->connection_of(call);
  const auto running = found->second->running;
  const auto dropped = state_->calls.extract(found);
  if (connection != nullptr) connection->cancel(running);
}

std::optional<uv::Address> ClientPool::running_at(CallId call) const {
  const auto found = state_->calls.find(call);
  return found == state_->calls.end() ? std::nullopt : found->second->running_at;
}

void ClientPool::move_calls_to(const uv::Address& address) {
  for (const auto& [id, call] : state_->calls) {
    if (call->running_at) {
      if (call->running_at == address || !call->options.repeatable || call->items_came || call->opened)
        continue;
      if (auto* connection = state_->connection_of(id)) connection->cancel(call->running);
      call->running_at.reset();
    }
    call->servers.insert(call->servers.begin() + static_cast<std::ptrdiff_t>(call->next), address);
    state_->loop.defer(state_->lifetime.guard([state = state_.get(), id = id] { state->advance(id); }));
  }
}

void ClientPool::pause(CallId call) {
  if (auto* connection = state_->connection_of(call)) connection->pause(state_->calls.at(call)->running);
}

void ClientPool::resume(CallId call) {
  if (auto* connection = state_->connection_of(call)) connection->resume(state_->calls.at(call)->running);
}

core::Status ClientPool::notify(const uv::Address& address, Method method, core::ByteView body) {
  auto& server = state_->servers[address];
  if (state_->ready(server)) return server.connection->notify(method, body);
  connect(address);
  return core::Error{core::Errc::unavailable, to_string(address) + " is not connected"};
}

void ClientPool::connect(const uv::Address& address) {
  auto& server = state_->servers[address];
  if (!state_->ready(server) && !state_->dialing(server) && state_->loop.now() >= server.not_before)
    state_->dial(address, server);
}

void ClientPool::drop(const uv::Address& address, const core::Error& why) {
  const auto found = state_->servers.find(address);
  if (found == state_->servers.end()) return;
  if (found->second.connection != nullptr) return found->second.connection->close(why);  // calls down()
  if (found->second.dial) state_->down(address, why);
}

void ClientPool::drop_idle_except(const uv::Address& kept) {
  for (auto& [address, server] : state_->servers)
    if (address != kept && state_->ready(server) && server.connection->calls_in_flight() == 0)
      server.connection.reset();
}

bool ClientPool::connected(const uv::Address& address) const {
  const auto found = state_->servers.find(address);
  return found != state_->servers.end() && state_->ready(found->second);
}

void ClientPool::vet_again() {
  if (!state_->options.vet) return;
  std::vector<uv::Address> connected;
  for (const auto& [address, server] : state_->servers)
    if (state_->ready(server)) connected.push_back(address);
  for (const auto& address : connected) state_->vet(address);
}

void ClientPool::on_up(std::function<void(const uv::Address&, const Peer&)> fn) {
  state_->on_up = std::move(fn);
}
void ClientPool::on_down(std::function<void(const uv::Address&, const core::Error&)> fn) {
  state_->on_down = std::move(fn);
}
void ClientPool::on_failed(std::function<void(const uv::Address&, const core::Error&)> fn) {
  state_->on_failed = std::move(fn);
}

}  // namespace net::rpc
