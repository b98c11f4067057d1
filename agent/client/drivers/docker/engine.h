// SPDX-License-Identifier: MPL-2.0
// A client for the HTTP API of a container engine: Docker, or Podman's compatible API.
//
// Refusals of the engine are errors with its message as text: not_found (404), conflict (409), invalid (400),
// rejected (internal errors). If the engine cannot be reached, the error is Errc::unavailable, permission,
// not_found or timeout, and its text names the endpoint.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "agent/client/executor/interruption.h"
#include "net/http/client/client.h"
#include "net/http/client/switched.h"
#include "net/uv/timer.h"

namespace agent::client::docker {

struct Endpoint {
  net::uv::HostPort server;  // host is a path if it is a socket
  std::string text;          // as configured
  bool is_socket() const { return server.host.starts_with('/'); }
};
// "unix:///run/docker.sock", "/run/docker.sock", "tcp://10.0.0.5:2375"; Errc::unsupported for others.
core::Result<Endpoint> parse_endpoint(std::string_view text);

class Engine {
 public:
  using Call = net::http::Client::CallId;
  using Answered = net::uv::Done<core::Bytes>;
  using OnPiece = net::http::Client::OnBody;
  struct Asked {
    net::http::Method method = net::http::Method::get;
    std::string target;     // "/containers/json?all=1"
    core::Bytes body = {};  // JSON
    net::http::Headers headers = {};
    bool connect_anew = false;                         // from here on as in net::http::Outgoing
    core::Duration timeout = std::chrono::minutes(1);  // zero: no limit
    std::function<core::Bytes()> more = {};
    std::size_t more_bytes = 0;
  };

  Engine(net::uv::Loop& loop, Endpoint endpoint)
      : loop_(loop),
        endpoint_(std::move(endpoint)),
        http_(loop),
        interrupt_timer_(loop, [this] { step_interruptions(); }) {}

  const Endpoint& endpoint() const { return endpoint_; }
  // The API version to use, such as "1.41". Until it is set, the engine uses its newest.
  void set_version(std::string version) { version_ = std::move(version); }

  Call ask(Asked asked, Answered done);
  // Passes on the body piece by piece; calls `done` at its end.
  Call stream(Asked asked, OnPiece on_piece, Answered done);
  // Sends a request that turns its connection into a stream of bytes in both directions.
  std::unique_ptr<net::http::Switching> talk(Asked asked, net::uv::Done<net::http::Switched> done);
  void cancel(Call call) { http_.cancel(call); }
  void pause(Call call) { http_.pause(call); }
  void resume(Call call) { http_.resume(call); }
  // Returns a function that sends the same request and blocks. It can be called on a worker, without this
  // object.
  std::function<core::Result<core::Bytes>()> asking_there(Asked asked) const;
  // Ends a command in a container, for which the API has no request.
  void interrupt(int pid);

 private:
  net::http::Outgoing outgoing(Asked asked) const;
  void step_interruptions();

  net::uv::Loop& loop_;
  Endpoint endpoint_;
  net::http::Client http_;
  std::string version_;
  core::oci::Interruptions interruptions_;
  net::uv::Timer interrupt_timer_;
};

}  // namespace agent::client::docker
