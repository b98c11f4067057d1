// SPDX-License-Identifier: MPL-2.0
// Decides where a request begins and ends, more strictly than llhttp 8, which accepts a bare CR as the end of
// a line and any bytes after a chunk. If a proxy in front of us reads the same bytes differently, a second
// request can be hidden inside the first (request smuggling, RFC 9112 §11.2). So everything ambiguous is
// refused.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>

#include "core/base/result.h"
#include "net/http/headers.h"

namespace net::http {

// Checks the lines of a head, up to and including the empty line that ends it.
class HeadLines {
 public:
  // For trailers, where the very first line may be the empty one that ends them.
  static HeadLines behind_a_line() {
    HeadLines out;
    out.begun_ = true;
    return out;
  }
  // Returns how many bytes belong to the head. Stops before the first byte that is not allowed; bad() is true
  // then.
  std::size_t feed(core::ByteView bytes);
  bool complete() const { return complete_; }
  bool bad() const { return bad_; }

 private:
  bool takes(char c);

  char before_ = '\n';
  bool line_empty_ = true;
  bool begun_ = false;  // empty lines before a request are skipped
  bool complete_ = false;
  bool bad_ = false;
};

struct BodyFraming {
  bool chunked = false;
  std::uint64_t length = 0;  // unless chunked
};
// Errc::invalid if the headers are ambiguous about it.
core::Result<BodyFraming> body_framing(const Headers& headers, bool http_1_0);

// Whether there is exactly one Host field (HTTP/1.0 may omit it) and all its characters are valid.
bool has_one_host(const Headers& headers, bool http_1_0);

// Reads a chunked body.
class Chunks {
 public:
  // Returns how many bytes belong to the body; passes the chunks' contents to `data`, which returns false to
  // stop.
  std::size_t feed(core::ByteView bytes, const std::function<bool(core::ByteView)>& data);
  bool complete() const { return state_ == State::complete; }
  bool bad() const { return state_ == State::bad; }
  std::size_t overhead() const { return overhead_; }  // bytes of extensions and trailers so far

 private:
  enum class State { size, extension, size_lf, data, data_cr, data_lf, trailer, complete, bad };
  State next(char c);
  State begin_chunk();

  State state_ = State::size;
  std::uint64_t left_ = 0;  // of the current chunk
  std::size_t digits_ = 0;
  std::size_t overhead_ = 0;
  HeadLines trailer_;
};

}  // namespace net::http
