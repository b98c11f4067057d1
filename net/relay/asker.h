// SPDX-License-Identifier: MPL-2.0
// Forwards an HTTP request to another agent over RPC, and its response to the client: short responses whole,
// long ones and streams piece by piece, as fast as the client reads.
//
// If an agent cannot be reached, or its connection breaks before the request was sent, the next agent is
// tried. The same happens if the connection breaks later, provided the request only reads and no part of the
// response has arrived. If the client disconnects in the middle of a stream, the stream is cancelled at the
// agent, too.
#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "net/http/server/responder.h"
#include "net/rpc/client_pool.h"

namespace net::relay {

struct Hooks {
  std::function<void(http::Response&)> on_head;  // before it goes to the client
  std::function<void(const core::Error&)>
      on_failed;  // nothing was sent to the client yet: the callback responds
  // The agent has accepted the request for a WebSocket, which continues on this stream: the callback responds
  // with `head`. Unset: such requests are forwarded like others, and refused there.
  std::function<void(http::Response head, uv::Stream)> on_switched = {};
  // For a request that may wait long: if the client closes before the response begins, the request is
  // cancelled and this one is sent instead, since the client may have closed only its sending side.
  std::optional<http::Request> when_gone = {};
};

// `agents` in order of preference. `pool` must outlive the connection behind `responder`.
void ask(rpc::ClientPool& pool, rpc::Method method, std::vector<uv::Address> agents,
         const http::Request& request, http::Responder responder, Hooks hooks);

}  // namespace net::relay
