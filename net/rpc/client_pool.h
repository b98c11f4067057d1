// SPDX-License-Identifier: MPL-2.0
// Connections to servers: opened when first needed, shared by all calls, and reopened after a delay that
// doubles (with jitter) while a server is unreachable.
//
// A call names its servers in order of preference; unreachable ones are skipped. If a connection breaks after
// the request was sent, the request is sent again only if the caller has marked it as repeatable; otherwise
// the outcome is Errc::unknown_fate: the server may or may not have executed it.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "core/base/rng.h"
#include "net/rpc/connection.h"
#include "net/rpc/dispatcher.h"
#include "net/uv/address.h"

namespace net::rpc {

// Decides whether to use a server, after it has introduced itself and before anything else is asked of it.
// May send it requests. Calls `done` once, with an error to refuse the server; `done` has no effect once the
// connection is gone.
using Vet = std::function<void(Connection& server, uv::Done<core::Unit> done)>;

struct PoolOptions {
  Hello hello;
  std::shared_ptr<const secure::Credentials> credentials = {};  // null: not encrypted
  const Dispatcher* dispatcher = nullptr;  // handles requests from the servers; outlives the pool
  Vet vet = {};                            // not set: every server is accepted
  core::Duration dial_timeout = std::chrono::seconds(5);  // for connecting, introduction and vetting together
  core::Duration backoff_min = std::chrono::milliseconds(100);
  core::Duration backoff_max = std::chrono::seconds(15);
  std::vector<Method> reserved = {};  // see Connection::Options
  // Null: TLS is off. A server that does not speak TLS is dialed again without it, if it is admitted so.
  std::shared_ptr<const Tls> tls = {};
};

struct CallOptions {
  core::Duration timeout = std::chrono::seconds(30);  // over all attempts
  bool repeatable = false;                            // executing it twice does no harm
};

class ClientPool {
 public:
  struct State;

  ClientPool(uv::Loop& loop, PoolOptions options, core::Rng rng);
  ClientPool(const ClientPool&) = delete;
  ClientPool& operator=(const ClientPool&) = delete;
  // Cancels the calls in flight; their `done` is not called.
  ~ClientPool();

  // Errc::unavailable: none of `servers` can be reached at the moment; others as for Connection::request.
  CallId request(std::vector<uv::Address> servers, Method method, core::Bytes body, CallOptions options,
                 uv::Done<core::Bytes> done);
  // A stream from the first server that can be reached. Once items have arrived it is not restarted on
  // another server.
  CallId open(std::vector<uv::Address> servers, Method method, core::Bytes body, CallOptions options,
              Connection::OnItem on_item, uv::Done<core::Unit> done);
  // A tunnel (Connection::tunnel) to the first server that can be reached.
  CallId tunnel(std::vector<uv::Address> servers, Method method, core::Bytes body, CallOptions options,
                uv::Done<uv::Stream> done);
  void cancel(CallId call);
  // The server that has the call at the moment; nullopt while it waits for a connection.
  std::optional<uv::Address> running_at(CallId call) const;
  // Sends the calls of other servers to this one instead, as far as that is safe: those that still wait for a
  // connection, and repeatable ones of which nothing is answered yet.
  void move_calls_to(const uv::Address& server);
  // Stop and resume granting credit to a stream's sender (see Connection::pause).
  void pause(CallId call);
  void resume(CallId call);

  // Sends if there is a connection; else starts to connect and returns Errc::unavailable. For messages that
  // are repeated anyway.
  core::Status notify(const uv::Address& server, Method method, core::ByteView body);
  // Starts to connect, unless there is a connection or an attempt has just failed.
  void connect(const uv::Address& server);
  // Closes the connection as if the server had gone, for callers that learn of a failure before the
  // connection does.
  void drop(const uv::Address& server, const core::Error& why);
  // Closes the connections to all other servers, unless calls are running on them.
  void drop_idle_except(const uv::Address& server);
  // Whether there is an open, vetted connection.
  bool connected(const uv::Address& server) const;
  // Runs `vet` again for all connected servers. Call it when the conditions that `vet` checks have changed.
  void vet_again();
  // Called when a server becomes connected; on_down when a connection is lost or cannot be made.
  void on_up(std::function<void(const uv::Address&, const Peer&)> fn);
  void on_down(std::function<void(const uv::Address&, const core::Error&)> fn);
  // Called for each call that fails at a server, before the call's own callback. `fn` must not use the pool.
  void on_failed(std::function<void(const uv::Address&, const core::Error&)> fn);

 private:
  std::unique_ptr<State> state_;
};

}  // namespace net::rpc
