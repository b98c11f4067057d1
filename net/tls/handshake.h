// SPDX-License-Identifier: MPL-2.0
// Turns a connection into an encrypted one.
#pragma once

#include <functional>
#include <memory>
#include <optional>

#include "core/base/time.h"
#include "net/tls/session.h"
#include "net/uv/done.h"
#include "net/uv/lifetime.h"
#include "net/uv/loop.h"
#include "net/uv/stream.h"
#include "net/uv/timer.h"
#include "net/uv/worker.h"

namespace net::tls {

class Handshake {
 public:
  struct Options {
    core::Duration timeout = std::chrono::seconds(10);
    // Does the arithmetic, which takes up to some milliseconds for each connection. Null: the loop does it.
    uv::Worker* worker = nullptr;
    // For peers that try again. If the worker has a backlog and does not begin within this time, the
    // handshake fails with Errc::busy. Otherwise all handshakes of a long queue would time out, each after
    // its work.
    std::optional<core::Duration> backlog_max = {};
    // Sent to a peer that does not speak TLS.
    core::Bytes answer_to_plain = {};
    // The bytes that the caller has read from the connection already.
    core::Bytes arrived = {};
    // Called before `done` if the handshake succeeds.
    std::function<void(const Session&)> on_complete = {};
  };
  // `done` is called once, at the latest after the timeout, and may destroy this object. After a failure it
  // is called when the peer has had the time to read why.
  Handshake(uv::Loop& loop, uv::Stream wire, std::unique_ptr<Session> session, Options options,
            uv::Done<uv::Stream> done);
  Handshake(const Handshake&) = delete;
  Handshake& operator=(const Handshake&) = delete;

 private:
  struct Step {
    std::unique_ptr<Session> session;
    core::Result<bool> complete;
    core::Bytes output;
  };
  static Step take_step(std::unique_ptr<Session> session, const core::Bytes& arrived);

  void on_bytes(core::ByteView bytes);
  void advance();
  void on_step(Step step);
  void fail(core::Error why, core::Bytes last_words);
  void end(core::Result<uv::Stream> result);

  uv::Loop& loop_;
  Options options_;
  uv::Done<uv::Stream> done_;
  std::unique_ptr<Session> session_;  // null while the worker has it
  core::Bytes arrived_;
  bool any_ = false;  // something has arrived
  std::optional<core::Error> failure_;
  core::Instant until_;
  uv::Timer limit_;
  std::optional<uv::Stream> wire_;
  uv::Lifetime lifetime_;
};

}  // namespace net::tls
