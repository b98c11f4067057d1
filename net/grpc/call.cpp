// SPDX-License-Identifier: MPL-2.0
#include "net/grpc/call.h"

#include <optional>
#include <utility>

#include "core/base/time.h"
#include "net/tls/handshake.h"
#include "net/uv/addresses/dial.h"
#include "net/uv/stream.h"
#include "net/uv/timer.h"
#include "net/uv/unix_socket.h"

namespace net::grpc {

struct Call::State {
  Exchange exchange;
  uv::Done<core::Bytes> done;
  std::optional<uv::Stream> stream;
  uv::Timer limit;
  std::optional<uv::UnixConnect> connect;
  std::optional<uv::Dial> dial;
  std::optional<tls::Handshake> handshake;

  State(uv::Loop& loop, const Request& request, uv::Done<core::Bytes> told)
      : exchange(request), done(std::move(told)), limit(loop, [this] {
          finish(core::Error{core::Errc::timeout, "the gRPC call timed out"});
        }) {
    limit.arm(loop.now() + request.timeout);
  }

  uv::Done<uv::Stream> when_connected() {
    return [this](core::Result<uv::Stream> made) {
      if (!made.ok()) return finish(std::move(made).error());
      if (done) talk(std::move(*made));
    };
  }
  void talk(uv::Stream made) {
    stream.emplace(std::move(made));
    stream->read(
        [this](core::ByteView bytes) {
          exchange.feed(bytes);
          go_on();
        },
        [this](const core::Status&) {
          exchange.feed_end();
          go_on();
        });
    go_on();
  }
  void go_on() {
    if (auto out = exchange.take_output(); !out.empty()) stream->write(std::move(out));
    if (exchange.over()) finish(exchange.take_outcome());
  }
  // `done` may destroy us.
  void finish(core::Result<core::Bytes> outcome) {
    limit.disarm();
    stream.reset();
    auto tell = std::exchange(done, {});
    if (tell) tell(std::move(outcome));
  }
};

Call::Call(uv::Loop& loop, const std::string& socket, Request request, uv::Done<core::Bytes> done)
    : state_(std::make_unique<State>(loop, request, std::move(done))) {
  state_->connect.emplace(loop, socket, state_->when_connected());
}

Call::Call(uv::Loop& loop, const Remote& server, Request request, uv::Done<core::Bytes> done) {
  if (server.tls != nullptr) request.scheme = "https";
  request.authority = uv::join_host_port(server.address.host, server.address.port);
  state_ = std::make_unique<State>(loop, request, std::move(done));
  state_->dial.emplace(
      loop, server.address, request.timeout,
      [&loop, &state = *state_, server, timeout = request.timeout](core::Result<uv::Stream> made) {
        if (!made.ok() || server.tls == nullptr) return state.when_connected()(std::move(made));
        auto session = std::make_unique<tls::Session>(server.tls, server.address.host);
        session->offer("h2");  // gRPC servers refuse clients that do not
        state.handshake.emplace(loop, std::move(*made), std::move(session),
                                tls::Handshake::Options{.timeout = timeout}, state.when_connected());
      });
}

Call::~Call() = default;

}  // namespace net::grpc
