// SPDX-License-Identifier: MPL-2.0
// Parses bytes into requests, without I/O: llhttp reads the head, framing.h decides where head and body end.
// It stops after each complete request, so that pipelined requests are taken one by one.
//
// A Content-Length does not reserve memory: bodies grow as bytes arrive, up to a limit, and a length over the
// limit is refused before the body arrives.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "core/base/limits.h"
#include "core/base/result.h"
#include "net/http/message.h"

namespace net::http {

class RequestParser {
 public:
  struct Limits {
    std::size_t header_bytes_max = core::limits::kHttpHeaderBytesMax;  // request line and fields together
    std::size_t body_bytes_max = core::limits::kHttpBodyBytesMax;
    // If set, the limit for the body depends on method and decoded path, and body_bytes_max is not used.
    std::function<std::size_t(Method, std::string_view path)> body_bytes_for = {};
    // If set and true for the head of a request, a body over the limit is not refused: see overflows().
    std::function<bool(const Request& head)> streams_body = {};
  };

  // `limits` must outlive the parser.
  explicit RequestParser(const Limits& limits);
  RequestParser(const RequestParser&) = delete;
  RequestParser& operator=(const RequestParser&) = delete;
  ~RequestParser();

  // Returns how many bytes were consumed: all of them, or those up to the end of a request (complete() is
  // true then). An error ends the connection: Errc::invalid (400), too_large (431 or 413), unsupported (505);
  // refusal_status() tells which. REQUIRES: !complete().
  core::Result<std::size_t> feed(core::ByteView bytes);
  bool complete() const { return complete_; }
  // The complete request, without the peer's address. REQUIRES: complete().
  Request take();

  // The body of the request is over the limit, and streamed. feed() stops once when this becomes true.
  bool overflows() const;
  // That request, with the body so far. REQUIRES: overflows(); called once.
  Request take_head();
  // What has been fed of its body since then, or since the last call.
  core::Bytes take_body();

  // Some bytes of a request have arrived, but not all.
  bool mid_request() const { return begun_ && !complete_; }
  // The client waits for "100 Continue" before it sends the body; true once per request.
  bool take_expects_continue();
  int refusal_status() const { return refusal_status_; }

  // The llhttp parser and its callbacks.
  struct Native;

 private:
  std::unique_ptr<Native> native_;
  bool complete_ = false;
  bool begun_ = false;
  int refusal_status_ = 0;
};

}  // namespace net::http
