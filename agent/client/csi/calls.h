// SPDX-License-Identifier: MPL-2.0
// Calls to one CSI plugin over its socket.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>

#include "agent/client/csi/messages.h"
#include "core/base/time.h"
#include "net/grpc/call.h"
#include "net/grpc/protobuf.h"
#include "net/uv/done.h"
#include "net/uv/loop.h"

namespace agent::client::csi {

class Calls {
 public:
  Calls(net::uv::Loop& loop, std::string socket) : loop_(loop), socket_(std::move(socket)) {}

  // Error texts name the call: "NodeStageVolume: not found: no such disk". `done` may destroy this object,
  // which cancels all pending calls.
  template <class Request>
  void ask(const Request& request, core::Duration timeout, net::uv::Done<typename Request::Response> done) {
    send(Request::kMethod, net::grpc::to_protobuf(request), timeout,
         [done = std::move(done)](const core::Result<core::Bytes>& body) mutable {
           if (!body.ok()) return done(body.error());
           auto answer = net::grpc::from_protobuf<typename Request::Response>(*body);
           if (!answer.ok()) return done(core::within(name_of(Request::kMethod), answer.error()));
           done(std::move(answer));
         });
  }

 private:
  static std::string name_of(std::string_view method);
  void send(const char* method, core::Bytes message, core::Duration timeout, net::uv::Done<core::Bytes> done);

  net::uv::Loop& loop_;
  std::string socket_;
  std::uint64_t last_ = 0;
  std::map<std::uint64_t, net::grpc::Call> calls_;
};

}  // namespace agent::client::csi
