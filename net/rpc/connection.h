// SPDX-License-Identifier: MPL-2.0
// A connection to one peer: many requests in flight in both directions, streamed responses with flow control,
// cancellation, and limits on the memory that a peer can make us use.
//
// Requests may be made at once; they are sent when the handshake is done. When the connection breaks, calls
// that had been sent fail with unknown_fate, the others with unavailable, and then on_closed is called.
// Destroying it drops our calls without calling `done`, and cancels the peer's requests.
#pragma once

#include <functional>
#include <memory>
#include <span>

#include "core/base/time.h"
#include "net/rpc/link.h"
#include "net/rpc/reply.h"
#include "net/uv/done.h"

namespace net::rpc {

using CallId = std::uint64_t;

class Connection {
 public:
  struct State;
  struct Handlers {
    std::function<void(const Peer&)> on_open = {};  // the peer has introduced itself
    std::function<void(Inbound)> on_request = {};
    std::function<void(Method, core::ByteView body, const Peer&)> on_notice = {};
    std::function<void(core::Error)> on_closed = {};  // last; may destroy the connection
  };
  struct Options {
    Side side = Side::dialed;
    PeerId id = 0;
    const Hello* ours = nullptr;                                  // outlives the connection
    std::shared_ptr<const secure::Credentials> credentials = {};  // null: not encrypted
    // Methods with small bodies that other traffic must not crowd out. They have
    // core::limits::kRpcReservedInFlight for themselves, and are taken however many bytes are queued.
    // Outlives the connection.
    std::span<const Method> reserved = {};
    std::shared_ptr<const Tls> tls = {};  // null: TLS is off
    bool without_tls = false;             // for dialing a peer that has turned out not to speak it
    uv::Worker* arithmetic = nullptr;     // of the TLS handshake; null: the loop does it
  };
  using OnItem = std::function<void(core::ByteView item)>;

  Connection(uv::Loop& loop, uv::Stream stream, Options options, Handlers handlers);
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;
  ~Connection();

  // One response. Errors besides those that the peer returns: busy (too much in flight), too_large, timeout,
  // and those of a broken connection (above). A timeout of zero waits for ever.
  CallId request(Method method, core::ByteView body, core::Duration timeout, uv::Done<core::Bytes> done);
  // A stream: items as they arrive, then `done`. The timeout covers the whole stream.
  CallId open(Method method, core::ByteView body, core::Duration timeout, OnItem on_item,
              uv::Done<core::Unit> done);
  // A stream of bytes in both directions, if the peer's handler answers with Reply::tunnel(). The timeout
  // ends when `done` is called; so does the use of the id.
  CallId tunnel(Method method, core::ByteView body, core::Duration timeout, uv::Done<uv::Stream> done);
  // No more callbacks for this call; the peer is told to stop. Unknown ids are ignored.
  void cancel(CallId call);
  // Stops granting credit to the sender; items already granted (up to kStreamWindowBytes) still arrive.
  void pause(CallId call);
  void resume(CallId call);
  // Sends a message that gets no response. Errc::busy when too much is queued, unavailable once closed,
  // too_large.
  core::Status notify(Method method, core::ByteView body);

  // Closes it as if the peer had gone: calls fail, and on_closed is called with this error.
  void close(core::Error error);

  bool is_open() const;     // the peer has introduced itself, and is still connected
  bool introduced() const;  // the peer has introduced itself, even if it is gone now
  bool is_closed() const;
  // It closed because the peer that was dialed does not speak TLS.
  bool peer_lacks_tls() const;
  // Whether the TLS settings, which may have changed, still admit the peer. REQUIRES: introduced().
  core::Status check_tls() const;
  const Peer& peer() const;
  std::size_t queued_bytes() const;
  std::size_t calls_in_flight() const;

 private:
  std::shared_ptr<State> state_;  // shared, so that a running callback keeps it alive
};

}  // namespace net::rpc
