// SPDX-License-Identifier: MPL-2.0
// One unary gRPC call over a connection of its own, without I/O; libnghttp2 does the HTTP/2 part. A protocol
// error of the server ends the call with a one-sentence error.
#pragma once

#include <memory>
#include <string>

#include "core/base/bytes.h"
#include "core/base/result.h"
#include "core/base/time.h"

namespace net::grpc {

struct Request {
  std::string method;        // "/package.Service/Method"
  core::Bytes message;       // in Protocol Buffers
  core::Duration timeout{};  // sent to the server as well
  std::string scheme = "http", authority = "localhost";
};

class Exchange {
 public:
  explicit Exchange(Request request);
  Exchange(const Exchange&) = delete;
  Exchange& operator=(const Exchange&) = delete;
  ~Exchange();

  void feed(core::ByteView bytes);
  // The server has finished sending.
  void feed_end();
  // The bytes to write to the connection now.
  core::Bytes take_output();

  bool over() const;
  // The response message, or the error. REQUIRES: over(), and not taken before.
  core::Result<core::Bytes> take_outcome();

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace net::grpc
