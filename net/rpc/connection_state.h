// SPDX-License-Identifier: MPL-2.0
// Both sides of a Connection: our requests (calls) and the peer's requests (exchanges). Private to net/rpc.
#pragma once

#include <memory>
#include <optional>
#include <unordered_map>
#include <vector>

#include "net/rpc/connection.h"
#include "net/uv/lifetime.h"
#include "net/uv/timer.h"

namespace net::rpc {

// The request with which the answering side of a tunnel asks for the bytes of the other direction.
inline constexpr Method kWayBack = 0xffff;

// One request of the peer, shared by copies of its Reply.
struct Exchange {
  Connection::State* connection = nullptr;  // null once answered, cancelled, or the peer is gone
  std::uint64_t id = 0;
  bool cancelled = false;
  bool streaming = false;
  bool ended = false;  // end() was called; queued items are sent first
  bool wants_drained = false;
  std::int64_t credit = 0;  // bytes that may still be sent
  std::vector<core::Bytes> queued;
  std::size_t queued_bytes = 0;
  std::function<void()> on_drained;
  std::function<void()> on_cancelled;
  std::shared_ptr<Exchange> kept;  // itself, between end() and the last queued item

  ~Exchange();
};

struct Connection::State : std::enable_shared_from_this<Connection::State> {
  struct Call {
    uv::Done<core::Bytes> done;  // of a request
    uv::Done<core::Unit> ended;  // of a stream
    OnItem on_item;
    std::function<void(const Reply&)> on_way_back;  // of a tunnel that is not open yet
    core::Instant deadline = core::Instant::max();
    std::uint32_t ungranted = 0;  // bytes received for which no new credit was sent yet
    bool paused = false;
  };

  uv::Loop& loop;
  Options options;
  Handlers handlers;
  Peer peer;
  std::string authority;  // TlsSettings::authority when the connection began
  bool open = false;
  bool closed = false;
  CallId last_id = 0;
  CallId last_sent_id = 0;
  std::unordered_map<CallId, Call> calls;
  std::unordered_map<std::uint64_t, Exchange*> exchanges;
  bool any_wants_drained = false;
  std::unique_ptr<uv::Timer> call_timer;  // made with the first call that has a deadline
  core::Instant call_timer_at = core::Instant::max();
  std::optional<Link> link;
  uv::Lifetime lifetime;

  State(uv::Loop& on, Options with, Handlers to) : loop(on), options(with), handlers(std::move(to)) {}

  // connection.cpp: the peer's envelopes, and the end of the connection.
  void start(uv::Stream stream);
  core::Status on_frame(core::ByteView frame);
  core::Status on_envelope(const Envelope& envelope);
  core::Status on_hello(const Envelope& envelope);
  core::Status check_tls() const;
  void on_broken(core::Error error);
  void shut();
  void send(const Envelope& envelope) { link->send(envelope); }
  bool is_reserved(Method method) const;

  // calls.cpp: our requests.
  CallId add_call(Method method, core::ByteView body, core::Duration timeout, Call call);
  void fail_later(Call call, core::Error error);
  void on_reply(const Envelope& envelope);
  void on_item(const Envelope& envelope);
  void finish_call(CallId id, core::Result<core::Bytes> result);
  void grant(CallId id, Call& call);
  void cancel(CallId id);
  void set_paused(CallId id, bool paused);
  void expire_calls();
  void fail_calls(const core::Error& error);

  // exchanges.cpp: the peer's requests.
  void on_request(const Envelope& envelope);
  void on_cancel(std::uint64_t id);
  void on_credit(const Envelope& envelope);
  void on_drained();
  void answer(Exchange& exchange, const Envelope& envelope);
  bool send_item(Exchange& exchange, core::ByteView piece);
  void end_stream(Exchange& exchange);
  void drop_exchange(Exchange& exchange);
  void cancel_exchanges();

  // tunnel.cpp
  void on_way_back(core::ByteView body, const Reply& reply);
};

}  // namespace net::rpc
