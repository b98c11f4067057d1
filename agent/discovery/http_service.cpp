// SPDX-License-Identifier: MPL-2.0
#include "agent/discovery/http_service.h"

#include <algorithm>
#include <chrono>
#include <cstdlib>
#include <utility>

#include "net/http/client/connect.h"
#include "net/http/client/proxy.h"

namespace agent::discovery {
namespace {

constexpr core::Duration kWarnAgain = std::chrono::minutes(10);

constexpr std::size_t kReasonMax = 200;

std::string shown(const net::http::Url& url) {
  const auto& server = url.server;
  return net::http::is_socket_path(server) ? server.host : net::uv::join_host_port(server.host, server.port);
}

// The first line of the body, for error messages.
std::string reason(core::ByteView body) {
  body = body.substr(0, std::min(body.find('\n'), kReasonMax));
  const bool text = std::all_of(body.begin(), body.end(), [](unsigned char c) { return c >= ' '; });
  return body.empty() || !text ? "" : ": " + std::string(body);
}

core::Error refused(const std::string& what, const net::http::Response& answer) {
  const int status = answer.status;
  const auto detail = what + " failed with " + std::to_string(status);
  if (status == 401 || status == 403) {
    const bool unknown = answer.body.text().find(kNoSuchToken) != std::string::npos;
    return {core::Errc::denied,
            detail + ": the token is not accepted" + (unknown ? ": " + std::string(kNoSuchToken) : "")};
  }
  const auto code = status == 404   ? core::Errc::not_found
                    : status == 400 ? core::Errc::invalid
                                    : core::Errc::unavailable;
  return {code, detail + reason(answer.body.text())};
}

}  // namespace

HttpService::HttpService(net::uv::Loop& loop, Options options, core::Logger logger)
    : loop_(loop), options_(std::move(options)), log_(std::move(logger)), http_(loop) {}

void HttpService::send(net::http::Method method, std::string target, core::Bytes body,
                       net::uv::Done<core::Bytes> done, const std::optional<std::string>& consul_token) {
  // Without the query, which is long and not informative.
  auto what = std::string(to_string(method)) + " " + target.substr(0, target.find('?'));
  net::http::Outgoing request{.method = method,
                              .target = options_.where.base_path + target,
                              .headers = options_.headers,
                              .body = std::move(body),
                              .tls = options_.tls,
                              .timeout = options_.timeout,
                              .body_bytes_max = options_.answer_bytes_max};
  if (consul_token) request.headers.set(kConsulTokenHeader, *consul_token);
  const auto server = net::http::route_by_proxy(loop_, options_.where, request, ::getenv);
  if (!server.ok())
    return loop_.defer(lifetime_.guard([this, what, done = std::move(done),
                                        error = server.error()]() mutable { done(judge(what, error)); }));
  http_.send(*server, std::move(request),
             [this, what = std::move(what), done = std::move(done)](
                 core::Result<net::http::Response> answer) mutable { done(judge(what, std::move(answer))); });
}

core::Result<core::Bytes> HttpService::judge(const std::string& what,
                                             core::Result<net::http::Response> answer) {
  if (answer.ok() && answer->status / 100 != 2) answer = refused(what, *answer);
  if (!answer.ok()) {
    failed(answer.error());
    return answer.error();
  }
  if (!std::exchange(reached_, true))
    LOG(log_, info, options_.name + (found_ ? " answers again" : " answers"),
        {"address", shown(options_.where)});
  found_ = true;
  return answer->body.text();
}

void HttpService::failed(const core::Error& error) {
  reached_ = false;
  const auto address = shown(options_.where);
  if (!options_.expected && !found_) {
    if (!std::exchange(told_, true))
      LOG(log_, debug, "no " + options_.name + " on this host", {"address", address}, {"error", error});
    return;
  }
  if (warned_at_ && loop_.now() < *warned_at_ + kWarnAgain) return;
  warned_at_ = loop_.now();
  LOG(log_, warn, options_.name + " cannot be used; retrying", {"address", address}, {"error", error});
}

}  // namespace agent::discovery
