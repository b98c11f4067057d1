// SPDX-License-Identifier: MPL-2.0
#include "agent/server/alerts/webhook.h"

#include "core/base/limits.h"

namespace agent::server {

void Webhook::post(const core::health::Message& message, net::uv::Done<core::Unit> done) {
  const auto url = config::webhook_url(config_).value();
  if (url.https && !tls_) {
    net::tls::ClientOptions options;
    options.ca_file = config_.ca_file;
    auto made = net::tls::Context::of_client(options);
    if (!made.ok()) return done(made.error());
    tls_ = std::move(*made);
  }
  auto post = core::health::post_of(message, config::format_of(config_), {region_, config_.name});
  net::http::Outgoing request{.method = net::http::Method::post,
                              .target = url.base_path,
                              .body = std::move(post.body),
                              .tls = url.https ? tls_ : nullptr,
                              .timeout = core::limits::kWebhookTimeMax};
  for (const auto& [name, value] : post.headers) request.headers.set(name, value);
  if (!config_.authorization.empty()) request.headers.set("Authorization", config_.authorization.text);
  client_.send(
      url.server, std::move(request),
      [done = std::move(done), host = url.server.host](const core::Result<net::http::Response>& answer) {
        if (!answer.ok())
          return done(core::Error{core::Errc::unavailable, host + ": " + answer.error().detail});
        if (answer->status / 100 == 2) return done(core::ok_status());
        done(core::Error{core::Errc::unavailable,
                         host + " answered with status " + std::to_string(answer->status)});
      });
}

}  // namespace agent::server
