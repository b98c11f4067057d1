// SPDX-License-Identifier: MPL-2.0
// A WebSocket (RFC 6455) on a stream after the HTTP handshake, and both sides of that handshake.
//
// Text messages go both ways until one side closes; the other answers with a close frame, and the connection
// ends. If the connection breaks without a close frame, the code is 1006.
#pragma once

#include <functional>

#include "net/http/client/switched.h"
#include "net/http/websocket/websocket_frames.h"
#include "net/uv/stream.h"
#include "net/uv/timer.h"

namespace net::http {

// The server's side of the handshake: a 101 response, or Errc::invalid if the request does not ask for a
// WebSocket. Send its headers unchanged.
core::Result<Response> accept_websocket(const Request& request);

class WebSocket {
 public:
  using Side = WebSocketFrames::Side;
  struct Callbacks {
    std::function<void(core::ByteView message)> on_message;  // does not destroy the socket
    std::function<void(const WebSocketEnd&)> on_end;         // once, last; may destroy it
    std::function<void()> on_drained = {};                   // after send() returned false
  };

  // `leftover`: bytes that arrived with the HTTP handshake; they are processed on a later turn.
  WebSocket(uv::Loop& loop, uv::Stream stream, core::Bytes leftover, Side side, Callbacks callbacks);
  WebSocket(const WebSocket&) = delete;
  WebSocket& operator=(const WebSocket&) = delete;

  // Returns false when the peer reads slowly: continue after on_drained.
  bool send(core::ByteView text);
  // Sends a close frame after all messages; on_end is called when the peer has answered it, or after a
  // timeout.
  void close(const WebSocketEnd& end);
  // Stops reading, so that TCP flow control slows the peer down. Messages that have been read already are
  // still delivered.
  void pause();
  void resume();

 private:
  void on_bytes(core::ByteView bytes);
  void flush();
  void on_sent();
  void end(const WebSocketEnd& how);

  uv::Loop& loop_;
  Callbacks callbacks_;
  WebSocketFrames frames_;
  core::Bytes leftover_;
  bool reading_ = false;  // messages are being delivered; what on_message sends is written after them
  bool closing_ = false, over_ = false;
  uv::Deferred begin_;
  uv::Timer timeout_;
  uv::Stream stream_;
};

// The client's side of the handshake: the request.
Outgoing websocket_request(std::string target, Headers headers);
// Checks that the response accepts that request.
core::Status check_websocket(const Outgoing& request, const Response& head);

}  // namespace net::http
