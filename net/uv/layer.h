// SPDX-License-Identifier: MPL-2.0
// A layer between a connection and its user, such as encryption. The user has a Stream as ever.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "net/uv/stream.h"

namespace net::uv {

// The functions are those of Stream, and keep the same promises.
class Layer {
 public:
  virtual ~Layer() = default;
  virtual void read(Stream::OnRead on_read, Stream::OnEnd on_end) = 0;
  virtual void pause() = 0;
  virtual void resume() = 0;
  virtual void write(std::vector<Buffer> pieces, Done<core::Unit> done) = 0;
  virtual std::size_t queued_bytes() const = 0;
  virtual void on_drained(std::function<void()> fn) = 0;
  virtual void shutdown(Done<core::Unit> done) = 0;
  virtual Stream* below() = 0;  // the stream that carries the bytes; null if it carries others too
};

// The layer is destroyed with the stream.
Stream stream_over(std::unique_ptr<Layer> layer);

}  // namespace net::uv
