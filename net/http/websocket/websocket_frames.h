// SPDX-License-Identifier: MPL-2.0
// WebSocket frames (RFC 6455) without I/O, by libwslay: bytes to messages and back. Answers pings and
// reassembles fragmented messages.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "core/base/bytes.h"
#include "core/base/limits.h"

namespace net::http {

// Why a connection ended, with the status codes of the protocol.
struct WebSocketEnd {
  static constexpr std::uint16_t kNormal = 1000, kNoCode = 1005, kBroken = 1006, kRefused = 1008,
                                 kFailed = 1011;
  std::uint16_t code = kNormal;
  std::string reason;  // at most 123 bytes are sent
};

class WebSocketFrames {
 public:
  enum class Side { server, client };

  explicit WebSocketFrames(Side side);
  WebSocketFrames(const WebSocketFrames&) = delete;
  WebSocketFrames& operator=(const WebSocketFrames&) = delete;
  ~WebSocketFrames();

  // Delivers each whole message; the view is valid only during the call.
  void feed(core::ByteView bytes, const std::function<void(core::ByteView)>& on_message);
  void send(core::ByteView text);
  void close(const WebSocketEnd& end);
  // The bytes to write to the connection now.
  core::Bytes take_output();
  // Set once the peer has closed, or has sent a malformed frame: no more messages follow.
  const std::optional<WebSocketEnd>& ended() const;

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace net::http
