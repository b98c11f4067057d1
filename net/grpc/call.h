// SPDX-License-Identifier: MPL-2.0
// One gRPC call, over a unix socket or TCP. Calls are rare, so each opens a connection of
// its own, and no connection state carries over from one call to the next.
#pragma once

#include <memory>
#include <string>

#include "net/grpc/exchange.h"
#include "net/tls/context.h"
#include "net/uv/address.h"
#include "net/uv/done.h"
#include "net/uv/loop.h"

namespace net::grpc {

struct Remote {
  uv::HostPort address;
  tls::ContextPtr tls;  // null: without encryption
};

class Call {
 public:
  // `done` is called once: with the response message, or with an error, at the latest after `request.timeout`
  // (Errc::timeout). Destroying the call cancels it; `done` may destroy it.
  Call(uv::Loop& loop, const std::string& socket, Request request, uv::Done<core::Bytes> done);
  Call(uv::Loop& loop, const Remote& server, Request request, uv::Done<core::Bytes> done);
  ~Call();

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace net::grpc
