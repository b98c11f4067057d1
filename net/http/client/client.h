// SPDX-License-Identifier: MPL-2.0
// HTTP/1.1 client on a loop, and fetch() for programs without one.
//
// Each call has one connection to itself; finished ones are kept a while for the next call to the
// same address. A kept connection that turns out closed before a byte of the answer came is replaced
// once, silently, because the server may close an idle connection at any time.
//
// A server whose host begins with "/" is a unix socket of that path.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "core/base/limits.h"
#include "core/base/time.h"
#include "net/http/client/url.h"
#include "net/http/message.h"
#include "net/tls/context.h"
#include "net/uv/address.h"
#include "net/uv/done.h"
#include "net/uv/loop.h"
#include "net/uv/stream.h"

namespace net::http {

// Another way to a server than its port, such as a tunnel.
using Detour = std::function<void(uv::Done<uv::Stream>)>;

struct Outgoing {
  Method method = Method::get;
  std::string target = "/";  // path and query, encoded
  Headers headers = {};
  core::Bytes body = {};
  // Produces the rest of the body after `body`, `more_bytes` in all, for bodies too large to hold in memory.
  // Called for the next piece each time the previous one has been sent.
  std::function<core::Bytes()> more = {};
  std::size_t more_bytes = 0;
  tls::ContextPtr tls = {};  // null: the request is sent without encryption
  Detour detour = {};        // tried first; if it gives no connection, the server is dialed
  bool only_detour = false;  // the server is never dialed: the detour's error is the call's
  // Do not reuse an idle connection: for requests that also test whether the server accepts new ones.
  bool connect_anew = false;
  // Covers the call from its start to the last byte; zero: no limit.
  core::Duration timeout = std::chrono::seconds(60);
  std::size_t body_bytes_max = core::limits::kResponseBodyBytesMax;  // of a collected response body
};

class Client {
 public:
  struct State;
  using CallId = std::uint64_t;
  using OnHead = std::function<void(const Response& head)>;
  using OnBody = std::function<void(core::ByteView piece)>;

  explicit Client(uv::Loop& loop);
  Client(const Client&) = delete;
  Client& operator=(const Client&) = delete;
  // Cancels the calls in flight; their `done` is not called.
  ~Client();

  // The whole response, whatever its status. Errors: unavailable, timeout, corrupt, too_large, not_found (the
  // host name does not resolve).
  CallId send(const uv::HostPort& server, Outgoing request, uv::Done<Response> done);
  // The head, then the body in pieces as they arrive; at the end `done` gets the outcome, with an empty body.
  // A response whose status is not 2xx is collected as send() does, so that its error text can be shown.
  CallId stream(const uv::HostPort& server, Outgoing request, OnHead on_head, OnBody on_body,
                uv::Done<Response> done);
  // Cancels a call; its `done` is not called. Unknown ids are ignored. A call's own callbacks may cancel it,
  // but not destroy the client; `done` may do both.
  void cancel(CallId call);
  // Stops reading a streamed body until resume(), so that TCP flow control slows the server down.
  void pause(CallId call);
  void resume(CallId call);

 private:
  std::unique_ptr<State> state_;
};

// A request for the URL's target, without TLS settings.
Outgoing request_for(const Url& url, Method method);

// Whether the server accepts a connection, with `tls` also its handshake. Sends no request.
core::Status reach(const Url& url, const tls::ContextPtr& tls, core::Duration timeout);
// Sends one request and waits for the response, on a loop of its own.
core::Result<Response> fetch(const Url& url, Outgoing request);
// The same for a series of requests, in which reads share a connection. Other requests get a new one: on a
// connection that was closed meanwhile, they would be sent twice.
class Fetcher {
 public:
  core::Result<Response> fetch(const Url& url, Outgoing request);

 private:
  uv::Loop loop_;
  std::optional<Client> client_;
  core::Instant usable_until_ = core::Instant::min();
};
// Like fetch(), but passes the body to `on_body` as it arrives; if `on_body` returns false, reading stops and
// the result is Ok.
core::Result<Response> fetch_stream(const Url& url, Outgoing request,
                                    const std::function<bool(core::ByteView)>& on_body);

}  // namespace net::http
