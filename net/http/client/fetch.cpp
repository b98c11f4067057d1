// SPDX-License-Identifier: MPL-2.0
#include <cstdlib>
#include <optional>
#include <utility>

#include "net/http/client/client.h"
#include "net/http/client/connect.h"
#include "net/http/client/proxy.h"
#include "net/uv/timer.h"

namespace net::http {
namespace {

// A router may forget an idle connection without a word, and a request on it would wait for its timeout.
constexpr core::Duration kFetcherKeeps = std::chrono::milliseconds(500);

Outgoing under(const Url& url, Outgoing request) {
  request.target = url.base_path + request.target;
  request.headers.set("Connection", "close");
  return request;
}

}  // namespace

Outgoing request_for(const Url& url, Method method) {
  Outgoing out{.method = method, .target = url.target};
  out.headers.set("Host", url.host.empty() ? host_header(url.server) : url.host);
  out.headers.set("User-Agent", "nomad");
  return out;
}

static core::Result<Response> exchange(uv::Loop& loop, Client& client, const uv::HostPort& server,
                                       Outgoing request) {
  std::optional<core::Result<Response>> outcome;
  client.send(server, std::move(request), [&](core::Result<Response> result) {
    outcome.emplace(std::move(result));
    loop.stop();
  });
  loop.run();
  ASSERT(outcome.has_value());
  return std::move(*outcome);
}

core::Status reach(const Url& url, const tls::ContextPtr& tls, core::Duration timeout) {
  uv::Loop loop;
  core::Status outcome =
      core::Error{core::Errc::timeout, "no connection within " + core::format_duration(timeout)};
  uv::Timer patience(loop, [&] { loop.stop(); });
  patience.arm(loop.now() + timeout);
  const Connect connect(loop, url.server, {.tls = tls}, timeout, [&](const core::Result<uv::Stream>& stream) {
    outcome = stream.ok() ? core::ok_status() : stream.error();
    loop.stop();
  });
  loop.run();
  return outcome;
}

core::Result<Response> fetch(const Url& url, Outgoing request) {
  uv::Loop loop;
  Client client(loop);
  return exchange(loop, client, url.server, under(url, std::move(request)));
}

core::Result<Response> Fetcher::fetch(const Url& url, Outgoing request) {
  if (request.method != Method::get) return http::fetch(url, std::move(request));
  if (loop_.now() > usable_until_) client_.emplace(loop_);
  request.target = url.base_path + request.target;
  auto response = exchange(loop_, *client_, url.server, std::move(request));
  usable_until_ = loop_.now() + kFetcherKeeps;
  return response;
}

core::Result<Response> fetch_by_proxy(const Url& url, Outgoing request) {
  uv::Loop loop;
  auto routed = under(url, std::move(request));
  TRY(const auto server, route_by_proxy(loop, url, routed, ::getenv));
  Client client(loop);
  return exchange(loop, client, server, std::move(routed));
}

core::Result<Response> fetch_stream(const Url& url, Outgoing request,
                                    const std::function<bool(core::ByteView)>& on_body) {
  uv::Loop loop;
  std::optional<core::Result<Response>> outcome;
  Response head;
  Client client(loop);
  client.stream(
      url.server, under(url, std::move(request)), [&](const Response& h) { head = h; },
      [&](core::ByteView piece) {
        if (outcome || on_body(piece)) return;
        outcome.emplace(std::move(head));
        loop.stop();
      },
      [&](core::Result<Response> result) {
        if (!outcome) outcome.emplace(std::move(result));
        loop.stop();
      });
  loop.run();
  ASSERT(outcome.has_value());
  return std::move(*outcome);
}

}  // namespace net::http
