// SPDX-License-Identifier: MPL-2.0
// Compression with gzip (RFC 1952), whose results may be appended to each other.
#pragma once

#include <functional>
#include <memory>
#include <string_view>

#include "core/base/bytes.h"
#include "core/base/result.h"

namespace net::http {

// Fast rather than small: takes about 10 ms a megabyte of JSON.
core::Result<core::Bytes> gzip(core::ByteView plain);

// Compresses what comes in pieces into one gzip stream: not every client reads several in a row.
class Gzip {
 public:
  Gzip();
  ~Gzip();
  // The next part of the result. REQUIRES: no call before had `last`.
  core::Result<core::Bytes> add(core::ByteView plain, bool last);

 private:
  struct State;
  std::unique_ptr<State> state_;  // null: there was no memory
};

// Decompresses what comes in pieces, in bounded memory.
class Gunzip {
 public:
  using Sink = std::function<core::Status(core::ByteView)>;
  Gunzip();
  ~Gunzip();
  // Errc::corrupt, or the sink's error.
  core::Status add(core::ByteView compressed, const Sink& sink);
  // Errc::corrupt unless the data has ended.
  core::Status finish() const;

 private:
  struct State;
  std::unique_ptr<State> state_;
};

// Decompresses the output of gzip(). Not for untrusted input: the result can be a thousand times as long.
core::Result<core::Bytes> gunzip(core::ByteView compressed);

// Whether the client that sent this Accept-Encoding reads gzip.
bool accepts_gzip(std::string_view accept_encoding);

}  // namespace net::http
