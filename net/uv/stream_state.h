// SPDX-License-Identifier: MPL-2.0
// The block that holds a Stream's handle, for the sources of net/uv that create streams.
#pragma once

#include "net/uv/layer.h"
#include "net/uv/native.h"
#include "net/uv/stream.h"

namespace net::uv {

struct Stream::State {
  union {
    uv_handle_t handle;
    uv_stream_t stream;
    uv_tcp_t tcp;
    uv_pipe_t pipe;
  };
  bool detached = false;
  bool ended = false;   // the peer has finished sending, or the connection is broken
  bool broken = false;  // only destruction is possible now
  bool in_on_read = false;
  OnRead on_read;
  OnEnd on_end;
  std::function<void()> on_drained;
  std::unique_ptr<std::pair<OnRead, OnEnd>> next_reader;  // replaces on_read, which set it, on its return
  std::unique_ptr<Layer> layer;                           // then nothing above is used

  State() : tcp{} {}
  bool is_tcp() const { return handle.type == UV_TCP; }
  Stream* below() const { return layer ? layer->below() : nullptr; }
  void start_reading();
  void on_bytes(ssize_t n, const uv_buf_t* buffer);
  void end(core::Status status);
};

// Blocks whose handle is initialised on `loop` but not connected yet.
Owned<Stream::State> make_tcp_state(Loop& loop);
Owned<Stream::State> make_pipe_state(Loop& loop);
// Set on every accepted or connected TCP stream: disables Nagle's algorithm, so small writes are sent at
// once.
void prepare_tcp(Stream::State& state);

}  // namespace net::uv
