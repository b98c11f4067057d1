// SPDX-License-Identifier: MPL-2.0
#include "agent/http/node/exec_handshake.h"

#include <algorithm>
#include <memory>
#include <optional>
#include <utility>

#include "agent/http/node/exec_talk.h"
#include "core/base/fields.h"
#include "core/base/limits.h"
#include "net/http/server/exchange.h"

namespace agent::http {
namespace {

struct HandshakeMessage {
  std::int64_t version = 0;
  std::string auth_token;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("version", &HandshakeMessage::version);
    visit("auth_token", &HandshakeMessage::auth_token);
  }
};

// The exchange of a request whose WebSocket is open already. Its responders own it.
class OpenSocket final : public net::http::Exchange, private net::http::Carrier {
 public:
  OpenSocket(Streams& streams, net::uv::Stream stream, core::Bytes leftover)
      : streams_(streams), stream_(std::move(stream)), leftover_(std::move(leftover)) {
    carrier = this;
  }
  ~OpenSocket() { carrier = nullptr; }
  OpenSocket(const OpenSocket&) = delete;
  OpenSocket& operator=(const OpenSocket&) = delete;

 private:
  void send(Exchange&, Response response) override {
    close_websocket(streams_, std::move(stream_), std::move(leftover_),
                    end_of(response.status, std::string(response.body.text())));
    end();
  }
  // Another agent's refusal may come in pieces.
  void start(Exchange&, Response head) override {
    streaming = true;
    status_ = head.status;
    text_ = head.body.text();
  }
  bool write(Exchange&, core::Bytes piece) override {
    if (text_.size() < core::limits::kExecHandshakeBytesMax) text_ += piece;
    return true;
  }
  void finish(Exchange& exchange) override { send(exchange, Response::text(status_, text_)); }
  void upgrade(Exchange&, Response, Responder::TakeOver take_over) override {
    end();
    take_over(std::move(stream_), std::move(leftover_));
  }
  void abandon(Exchange&) override { UNREACHABLE(); }  // the destructor has cleared the carrier

  Streams& streams_;
  net::uv::Stream stream_;
  core::Bytes leftover_;
  int status_ = 500;
  std::string text_;
};

// Reads the first message, and not a byte more. Streams keeps it until then.
class FirstMessage : public std::enable_shared_from_this<FirstMessage> {
 public:
  using Then = std::function<void(const Call&)>;
  FirstMessage(const Call& call, net::uv::Stream stream, Then then)
      : call_(call),
        streams_(call.api().streams),
        then_(std::move(then)),
        timeout_(streams_.loop, [this] { stop_reading(); }),
        stream_(std::move(stream)) {}

  void begin(core::ByteView leftover) {
    timeout_.arm(streams_.loop.now() + core::limits::kExecHandshakeTimeMax);
    stream_.read([this](core::ByteView bytes) { take(bytes); },
                 [this](const core::Status&) { stop_reading(); });
    take(leftover);
  }

 private:
  void take(core::ByteView bytes) {
    const auto is_over = [&] {
      return message_ || frames_.ended() || taken_ == core::limits::kExecHandshakeBytesMax;
    };
    for (; !bytes.empty() && !is_over(); bytes.remove_prefix(1), ++taken_)
      frames_.feed(bytes.substr(0, 1), [&](core::ByteView message) { message_ = core::Bytes(message); });
    rest_ += bytes;
    if (auto pongs = frames_.take_output(); !pongs.empty()) stream_.write(std::move(pongs));
    if (is_over()) stop_reading();
  }

  // The stream is handed over on the next turn, since it may be the caller.
  void stop_reading() {
    if (std::exchange(stopped_, true)) return;
    timeout_.disarm();
    stream_.pause();
    streams_.loop.defer([self = shared_from_this()] { self->hand_over(); });
    streams_.drop(this);
  }

  void hand_over() {
    const auto call = call_.through(
        Responder(std::make_shared<OpenSocket>(streams_, std::move(stream_), std::move(rest_))));
    const auto hello = core::from_json<HandshakeMessage>(message_.value_or(""));
    if (!hello.ok() || hello->version != 1)
      return call.fail(400,
                       "failed to initialize connection: the first message must be a handshake of version 1");
    const auto& token = hello->auth_token;
    if (!std::all_of(token.begin(), token.end(), [](char c) { return c > ' ' && c <= '~'; }))
      return call.fail(403, "Permission denied: the token contains invalid characters");
    auto request = with_parameter(call.request(), "ws_handshake", std::nullopt);
    if (!token.empty()) request.headers.set("X-Nomad-Token", token);
    then_(call.with_request(std::move(request)));
  }

  Call call_;
  Streams& streams_;
  Then then_;
  net::http::WebSocketFrames frames_{net::http::WebSocketFrames::Side::server};
  std::size_t taken_ = 0;
  std::optional<core::Bytes> message_;
  core::Bytes rest_;  // the bytes after the message
  bool stopped_ = false;
  net::uv::Timer timeout_;
  net::uv::Stream stream_;
};

}  // namespace

void take_handshake(const Call& call, const Route& route, void (*then)(const Call&, const Route&)) {
  if (const auto known = check_parameters(call.request(), route.parameters); !known.ok())
    return call.fail(known.error());
  auto accepted = net::http::accept_websocket(call.request());
  if (!accepted.ok()) return call.fail(accepted.error());
  auto& streams = call.api().streams;
  if (streams.crowded())
    return call.fail(500, "this agent has reached its limit of open streaming connections; try again later");
  // The callback must not hold the responder that holds it.
  const auto detached = call.through(Responder(std::make_shared<net::http::Exchange>()));
  call.responder().upgrade(
      std::move(*accepted), [detached, &streams, &route, then](net::uv::Stream stream, core::Bytes leftover) {
        const auto reader = std::make_shared<FirstMessage>(
            detached, std::move(stream), [&route, then](const Call& next) { then(next, route); });
        streams.keep(reader);
        reader->begin(leftover);
      });
}

void close_websocket(Streams& streams, net::uv::Stream stream, core::Bytes leftover,
                     const net::http::WebSocketEnd& end) {
  auto slot = std::make_shared<std::unique_ptr<net::http::WebSocket>>();
  auto* const key = slot.get();
  *slot = std::make_unique<net::http::WebSocket>(
      streams.loop, std::move(stream), std::move(leftover), net::http::WebSocket::Side::server,
      net::http::WebSocket::Callbacks{
          .on_message = [](core::ByteView) {},
          .on_end = [&streams, key](const net::http::WebSocketEnd&) { streams.drop(key); }});
  streams.keep(slot);
  (*slot)->close(end);
}

}  // namespace agent::http
