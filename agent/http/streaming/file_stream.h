// SPDX-License-Identifier: MPL-2.0
// Sends what a FileSource reads, and follows it if the client wants that. All streams share one worker
// thread. A stream that waits for more data needs only a timer, with growing intervals while nothing comes.
//
//   begin ─> read on the worker ─> frames to the client ─┬─> more: read on
//              ^                                         ├─> the client is slow: wait until it has caught up
//              └───────── timer <── follows, at the end ─┘─> at the end: finish
#pragma once

#include <memory>

#include "agent/http/api.h"
#include "agent/http/streaming/file_source.h"
#include "net/uv/timer.h"
#include "net/uv/worker.h"

namespace agent::http {

struct StreamOptions {
  bool follow = false;  // wait for more at the end
  bool plain = false;   // send only the bytes, without frames
  net::http::Response head;
};

// Answers the call: with the source's error if there is nothing to read, else with the stream.
// `loop` and `worker` outlive the HTTP server.
void stream_file(const Call& call, net::uv::Loop& loop, net::uv::Worker& worker,
                 std::unique_ptr<FileSource> source, StreamOptions options);

}  // namespace agent::http
