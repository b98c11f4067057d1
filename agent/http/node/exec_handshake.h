// SPDX-License-Identifier: MPL-2.0
// `ws_handshake=true`: web pages cannot set headers for a WebSocket, so they send the token in its first
// message. The agent that accepts the connection reads that message. From then on the request is one with the
// token in its header, and is checked and passed on like any other.
#pragma once

#include "agent/http/routes.h"
#include "net/http/websocket/websocket_frames.h"

namespace agent::http {

// Accepts the WebSocket, and calls `then` once the first message has come. The new call's upgrade() hands
// over the open socket; any other answer closes the socket with that answer's text.
void take_handshake(const Call& call, const Route& route, void (*then)(const Call&, const Route&));

// Closes an accepted WebSocket in good order.
void close_websocket(Streams& streams, net::uv::Stream stream, core::Bytes leftover,
                     const net::http::WebSocketEnd& end);

}  // namespace agent::http
