// SPDX-License-Identifier: MPL-2.0
// Parses bytes into one response, without I/O, for the client. The head is complete before the first piece of
// the body is passed on; interim responses (1xx) are skipped.
#pragma once

#include <functional>
#include <memory>

#include "core/base/limits.h"
#include "core/base/result.h"
#include "net/http/message.h"

namespace net::http {

class ResponseParser {
 public:
  struct Options {
    bool to_head = false;  // the request was HEAD: no body follows, whatever the headers say
    std::size_t header_bytes_max = core::limits::kResponseHeaderBytesMax;
  };
  using OnBody = std::function<void(core::ByteView)>;

  ResponseParser(Options options, OnBody on_body);
  ResponseParser(const ResponseParser&) = delete;
  ResponseParser& operator=(const ResponseParser&) = delete;
  ~ResponseParser();

  // Consumes all bytes up to the end of the response. If more bytes follow, keep_alive() is false.
  // Errc::corrupt for a malformed response, too_large for its headers.
  core::Status feed(core::ByteView bytes);
  // The connection ended: Ok if the response was complete, or if its body ends with the connection; else
  // Errc::unavailable.
  core::Status finish();

  bool head_complete() const;
  bool complete() const;
  // The connection may be used again. REQUIRES: complete().
  bool keep_alive() const;
  // Status and headers; the body went to on_body. REQUIRES: head_complete().
  Response take_head();

  struct Native;

 private:
  std::unique_ptr<Native> native_;
};

}  // namespace net::http
