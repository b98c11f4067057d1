// SPDX-License-Identifier: MPL-2.0
#include "agent/features/alerts/server/webhook.h"

#include <cstdlib>

#include "core/base/limits.h"
#include "core/base/text/integer.h"
#include "net/http/client/proxy.h"

namespace agent::server {
namespace {

core::server::alert::Posted outcome_of(const std::string& host,
                                       const core::Result<net::http::Response>& answer) {
  if (!answer.ok())
    return {.timed_out = answer.error().code == core::Errc::timeout,
            .error = host + ": " + answer.error().detail};
  if (answer->status / 100 == 2) return {.status = answer->status};
  const auto after = answer->headers.find("Retry-After").value_or("");
  const auto seconds = core::parse_integer<std::uint32_t>(after.substr(0, after.find('.'))).value_or(0);
  return {.status = answer->status,
          .error = host + " answered with status " + std::to_string(answer->status),
          .retry_after = std::chrono::seconds(seconds)};
}

}  // namespace

void Webhooks::post(const config::Alert& block, core::health::Post post, Done done) {
  if (const auto sent = send(block, std::move(post), done); !sent.ok()) done({.error = sent.error().detail});
}

core::Status Webhooks::send(const config::Alert& block, core::health::Post post, const Done& done) {
  const auto url = config::webhook_url(block).value();
  auto& tls = tls_[block.ca_file];
  if (url.https && !tls) {
    net::tls::ClientOptions options;
    options.ca_file = block.ca_file;
    TRY(tls, net::tls::Context::of_client(options));
  }
  net::http::Outgoing request{.method = net::http::Method::post,
                              .target = url.target,
                              .body = std::move(post.body),
                              .tls = url.https ? tls : nullptr,
                              .timeout = core::limits::kWebhookTimeMax};
  request.headers.set("Host", url.host);
  for (const auto& [name, value] : post.headers) request.headers.set(name, value);
  if (!block.authorization.empty()) request.headers.set("Authorization", block.authorization.text);
  TRY(const auto server, net::http::route_by_proxy(loop_, url, request, ::getenv));
  client_.send(server, std::move(request),
               [done, host = url.server.host](const core::Result<net::http::Response>& answer) {
                 done(outcome_of(host, answer));
               });
  return core::ok_status();
}

}  // namespace agent::server
