// SPDX-License-Identifier: MPL-2.0
#include "net/rpc/connection.h"

#include <algorithm>

#include "core/base/limits.h"
#include "net/rpc/connection_state.h"

namespace net::rpc {
namespace {

// A neighbour is a server of another cluster; Dispatcher limits what it may ask.
bool may_talk(const Hello& ours, const Hello& theirs) {
  return ours.cluster == theirs.cluster || ours.role == Role::neighbour || theirs.role == Role::neighbour;
}

bool may_be(Role role, secure::Rank rank) {
  return rank == secure::Rank::server || role == Role::client || role == Role::cli;
}

}  // namespace

void Connection::State::start(uv::Stream stream) {
  peer.id = options.id;
  peer.address = stream.peer();
  const auto tls = options.tls != nullptr && !options.without_tls ? options.tls->settings : TlsSettings{};
  authority = tls.authority;
  link.emplace(loop, std::move(stream), options.side,
               Link::Security{options.credentials, tls, options.arithmetic}, weak_from_this(),
               Link::Callbacks{
                   .on_frame = [this](core::ByteView frame) { return on_frame(frame); },
                   .on_broken = [this](core::Error error) { on_broken(std::move(error)); },
                   .on_drained = [this] { on_drained(); },
                   .on_flushed = [this] { last_sent_id = last_id; },
               });
  const auto hello = encode(*options.ours);
  send({.kind = Kind::hello, .body = hello});
}

bool Connection::State::is_reserved(Method method) const {
  return std::find(options.reserved.begin(), options.reserved.end(), method) != options.reserved.end();
}

core::Status Connection::State::on_frame(core::ByteView frame) {
  if (open) TRY(check_tls());
  core::Reader in(frame);
  while (in.remaining() > 0) {
    TRY(const auto envelope, take_envelope(in));
    TRY(on_envelope(envelope));
    if (closed) return core::Error{core::Errc::unavailable, "closed"};
  }
  return core::ok_status();
}

core::Status Connection::State::on_envelope(const Envelope& envelope) {
  // An error with id 0, in place of the hello or after it: the peer refuses the connection.
  if (envelope.kind == Kind::error && envelope.id == 0)
    return core::Error{envelope.code, core::Bytes(envelope.body)};
  if (!open) return on_hello(envelope);
  switch (envelope.kind) {
    case Kind::hello:
      return core::Error{core::Errc::corrupt, "peer sent a second RPC hello"};
    case Kind::request:
      on_request(envelope);
      break;
    case Kind::notice:
      if (handlers.on_notice) handlers.on_notice(envelope.method, envelope.body, peer);
      break;
    case Kind::reply:
    case Kind::end:
    case Kind::error:
      on_reply(envelope);
      break;
    case Kind::item:
      on_item(envelope);
      break;
    case Kind::cancel:
      on_cancel(envelope.id);
      break;
    case Kind::credit:
      on_credit(envelope);
      break;
  }
  return core::ok_status();
}

core::Status Connection::State::on_hello(const Envelope& envelope) {
  if (envelope.kind != Kind::hello)
    return core::Error{core::Errc::corrupt, "peer did not begin with an RPC hello"};
  TRY(peer.hello, decode_hello(envelope.body));
  const auto refuse = [this](std::string why) {
    core::Error stranger{core::Errc::denied, std::move(why)};
    send({.kind = Kind::error, .code = stranger.code, .body = stranger.detail});
    link->flush();
    return stranger;
  };
  if (!may_talk(*options.ours, peer.hello))
    return refuse("clusters \"" + options.ours->cluster + "\" and \"" + peer.hello.cluster +
                  "\" differ: the peer belongs to another cluster");
  if (!may_be(peer.hello.role, link->peer_rank()))
    return refuse("a " + std::string(to_string(peer.hello.role)) +
                  " must hold the cluster's key, not the clients'");
  if (const auto fit = check_tls(); !fit.ok()) {
    if (options.side == Side::accepted && link->peer_names() && options.tls->revokes(*link->peer_names()))
      send({.kind = Kind::notice, .method = kRevokedNotice});
    return refuse(fit.error().detail);
  }
  if (link->peer_names()) peer.names = *link->peer_names();
  open = true;
  if (handlers.on_open) handlers.on_open(peer);
  return core::ok_status();
}

// Only servers are dialed. Whatever else the peer calls itself, it would be sent what is meant for one.
core::Status Connection::State::check_tls() const {
  if (options.tls == nullptr || !options.tls->settings.on()) return core::ok_status();
  const auto& settings = options.tls->settings;
  if (options.side == Side::dialed && peer.hello.role != Role::server)
    return core::Error{core::Errc::denied, "peer is not a server"};
  if (!link->peer_names()) {
    if (!settings.required()) return core::ok_status();
    return core::Error{core::Errc::denied, std::string(kTlsRequired)};
  }
  if (authority != settings.authority)
    return core::Error{core::Errc::unavailable, "the trusted CA certificates have changed"};
  if (options.tls->revokes(*link->peer_names()))
    return core::Error{core::Errc::denied,
                       "the certificate belongs to a machine that was removed from the cluster"};
  return check_certificate(*link->peer_names(), peer.hello.role, peer.hello.cluster, settings.verify_names);
}

void Connection::State::on_broken(core::Error error) {
  closed = true;
  call_timer.reset();
  // A callback below may destroy the connection. shut() then clears on_closed, and nothing more is called.
  fail_calls(error);
  cancel_exchanges();
  const auto tell = std::exchange(handlers.on_closed, nullptr);
  if (tell) tell(std::move(error));
}

// Called when the owner destroys the connection. Closes the stream; on_closed and `done` are not called.
void Connection::State::shut() {
  closed = true;
  handlers.on_closed = nullptr;
  link->close();
  call_timer.reset();
  lifetime.renew();
  const auto dropped = std::exchange(calls, {});
  cancel_exchanges();
}

Connection::Connection(uv::Loop& loop, uv::Stream stream, Options options, Handlers handlers)
    : state_(std::make_shared<State>(loop, options, std::move(handlers))) {
  ASSERT(options.ours != nullptr);
  state_->start(std::move(stream));
}

Connection::~Connection() { state_->shut(); }

CallId Connection::request(Method method, core::ByteView body, core::Duration timeout,
                           uv::Done<core::Bytes> done) {
  State::Call call;
  call.done = std::move(done);
  return state_->add_call(method, body, timeout, std::move(call));
}

CallId Connection::open(Method method, core::ByteView body, core::Duration timeout, OnItem on_item,
                        uv::Done<core::Unit> done) {
  ASSERT(on_item);
  State::Call call;
  call.ended = std::move(done);
  call.on_item = std::move(on_item);
  return state_->add_call(method, body, timeout, std::move(call));
}

void Connection::cancel(CallId call) { state_->cancel(call); }
void Connection::pause(CallId call) { state_->set_paused(call, true); }
void Connection::resume(CallId call) { state_->set_paused(call, false); }

core::Status Connection::notify(Method method, core::ByteView body) {
  if (state_->closed) return core::Error{core::Errc::unavailable, "connection is closed"};
  if (!Link::fits(body.size()))
    return core::Error{core::Errc::too_large,
                       "cannot send an oversized RPC message of " + std::to_string(body.size()) + " bytes"};
  if (state_->link->queued_bytes() > core::limits::kRpcQueuedBytesMax)
    return core::Error{core::Errc::busy, "the send queue is full: the peer reads too slowly"};
  state_->send({.kind = Kind::notice, .method = method, .body = body});
  return core::ok_status();
}

void Connection::close(core::Error error) {
  const auto hold = state_;
  if (hold->closed) return;
  hold->link->close();
  hold->on_broken(std::move(error));
}

bool Connection::is_open() const { return state_->open && !state_->closed; }
bool Connection::introduced() const { return state_->open; }
bool Connection::is_closed() const { return state_->closed; }
bool Connection::peer_lacks_tls() const { return state_->link->peer_lacks_tls(); }
core::Status Connection::check_tls() const { return state_->check_tls(); }
const Peer& Connection::peer() const { return state_->peer; }
std::size_t Connection::queued_bytes() const { return state_->link->queued_bytes(); }
std::size_t Connection::calls_in_flight() const { return state_->calls.size(); }

}  // namespace net::rpc
