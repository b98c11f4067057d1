// SPDX-License-Identifier: MPL-2.0
#include "net/http/websocket/websocket.h"

#include <sys/random.h>

#include <tuple>
#include <utility>

#include "core/base/digests/old_digests.h"
#include "core/base/text/base64.h"

namespace net::http {
namespace {

constexpr core::Duration kGoodbye =
    std::chrono::seconds(30);  // for the peer's close frame, after it has received everything
constexpr std::size_t kSocketUnsentMax = 256 * core::limits::kKiB;
constexpr std::string_view kGuid = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";  // RFC 6455, section 1.3

std::string proof_of(std::string_view key) {
  return core::to_base64(core::sha1(std::string(key).append(kGuid)));
}

}  // namespace

core::Result<Response> accept_websocket(const Request& request) {
  const auto key = request.headers.find("Sec-WebSocket-Key");
  if (request.method != Method::get || !key || !request.headers.has_token("Upgrade", "websocket") ||
      !request.headers.has_token("Connection", "upgrade"))
    return core::Error{core::Errc::invalid, "this route needs a WebSocket upgrade request"};
  if (request.headers.find("Sec-WebSocket-Version") != "13")
    return core::Error{core::Errc::invalid, "unsupported WebSocket version: only version 13 is supported"};
  auto answer = Response::empty(101);
  answer.headers.set("Upgrade", "websocket");
  answer.headers.set("Connection", "Upgrade");
  answer.headers.set("Sec-WebSocket-Accept", proof_of(*key));
  return answer;
}

Outgoing websocket_request(std::string target, Headers headers) {
  std::string key(16, '\0');
  std::ignore = ::getrandom(key.data(), key.size(), 0);  // not a secret: only keeps caches from answering
  headers.set("Connection", "Upgrade");
  headers.set("Upgrade", "websocket");
  headers.set("Sec-WebSocket-Version", "13");
  headers.set("Sec-WebSocket-Key", core::to_base64(key));
  return {.method = Method::get, .target = std::move(target), .headers = std::move(headers)};
}

core::Status check_websocket(const Outgoing& request, const Response& head) {
  if (head.headers.find("Sec-WebSocket-Accept") ==
      proof_of(request.headers.find("Sec-WebSocket-Key").value_or("")))
    return core::ok_status();
  return core::Error{core::Errc::corrupt, "the WebSocket handshake response does not match the request"};
}

WebSocket::WebSocket(uv::Loop& loop, uv::Stream stream, core::Bytes leftover, Side side, Callbacks callbacks)
    : loop_(loop),
      callbacks_(std::move(callbacks)),
      frames_(side),
      leftover_(std::move(leftover)),
      begin_(loop, [this] { on_bytes(std::exchange(leftover_, {})); }),
      timeout_(loop,
               [this] {
                 end({.code = WebSocketEnd::kBroken,
                      .reason = "the peer did not answer the WebSocket close frame"});
               }),
      stream_(std::move(stream)) {
  stream_.on_drained([this] { on_sent(); });
  stream_.read([this](core::ByteView bytes) { on_bytes(bytes); },
               [this](const core::Status& status) {
                 end({.code = WebSocketEnd::kBroken,
                      .reason = status.ok() ? "the connection was closed" : status.error().detail});
               });
  if (!leftover_.empty()) begin_.schedule();
}

void WebSocket::on_bytes(core::ByteView bytes) {
  if (over_) return;
  core::Bytes both;
  if (!leftover_.empty()) {  // these bytes came first
    both = std::exchange(leftover_, {}).append(bytes);
    bytes = both;
  }
  reading_ = true;
  frames_.feed(bytes, callbacks_.on_message);
  reading_ = false;
  flush();
  if (const auto ended = frames_.ended()) end(*ended);
}

void WebSocket::flush() {
  if (reading_) return;
  if (auto out = frames_.take_output(); !out.empty()) stream_.write(std::move(out));
}

bool WebSocket::send(core::ByteView text) {
  if (closing_ || over_) return true;
  frames_.send(text);
  flush();
  return stream_.queued_bytes() < kSocketUnsentMax;
}

void WebSocket::close(const WebSocketEnd& how) {
  if (std::exchange(closing_, true) || over_) return;
  frames_.close(how);
  flush();
  stream_.resume();
  if (stream_.queued_bytes() == 0) on_sent();
}

// The time limit for the closing handshake starts only when the peer has received everything.
void WebSocket::on_sent() {
  if (over_) return;
  if (closing_) return timeout_.arm(loop_.now() + kGoodbye);
  if (callbacks_.on_drained) callbacks_.on_drained();
}

void WebSocket::pause() { stream_.pause(); }
void WebSocket::resume() { stream_.resume(); }

// Callers return right after this: `on_end` may destroy this object.
void WebSocket::end(const WebSocketEnd& how) {
  if (std::exchange(over_, true)) return;
  timeout_.disarm();
  const auto tell = callbacks_.on_end;
  tell(WebSocketEnd(how));
}

}  // namespace net::http
