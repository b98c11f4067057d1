// SPDX-License-Identifier: MPL-2.0
// A request as its handler receives it, and the way to answer it: one reply, or a stream of items.
//
// A Reply may be copied and kept; when the last copy is destroyed without an answer the asking side gets an
// error. Once the request was cancelled or the peer is gone, all functions do nothing.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "core/base/time.h"
#include "net/rpc/envelope.h"
#include "net/uv/address.h"
#include "net/uv/stream.h"

namespace net::rpc {

struct Exchange;

class Reply {
 public:
  explicit Reply(std::shared_ptr<Exchange> exchange) : exchange_(std::move(exchange)) {}

  // Sends the whole response. REQUIRES (all of these): not answered yet.
  void ok(core::ByteView body) const;
  void fail(const core::Error& error) const;

  // Or a stream: items, then end() (or fail()). item() returns false when the receiver has enough for now:
  // continue after on_drained. Items sent regardless are queued, up to kStreamQueuedBytesMax; beyond that the
  // stream fails.
  bool item(core::ByteView piece) const;
  void end() const;
  void on_drained(std::function<void()> fn) const;

  // Or this side's end of the tunnel that Connection::tunnel() asks for. Errc::unavailable: the request was
  // cancelled.
  core::Result<uv::Stream> tunnel() const;

  // Called once if the request is cancelled, or the peer disconnects, before the response is complete.
  void on_cancelled(std::function<void()> fn) const;
  bool cancelled() const;

 private:
  std::shared_ptr<Exchange> exchange_;  // shared with copies; see above for the last one
};

using PeerId = std::uint64_t;  // of a connection; never reused

struct Peer {
  PeerId id = 0;
  Hello hello;
  uv::Address address;
  std::vector<std::string> names = {};  // in its certificate; empty: it has shown none
};

struct Inbound {
  Method method = 0;
  core::ByteView body;     // valid only during the call
  core::Duration timeout;  // how long the asking side waits; zero: for ever
  const Peer& peer;        // valid only during the call
  Reply reply;
};

}  // namespace net::rpc
