// SPDX-License-Identifier: MPL-2.0
#include "agent/vault/vault_api.h"

#include <cstdlib>
#include <format>
#include <utility>

#include "core/base/limits.h"
#include "core/base/text/url_login.h"
#include "net/http/client/proxy.h"

namespace agent::vault {
namespace {

using core::Errc;
using core::Error;

constexpr std::size_t kVaultRequestsMax = 16;  // in flight
constexpr core::Duration kVaultTimeout = std::chrono::seconds(60);
// Certificates are read again after this time, because they may have been replaced.
constexpr core::Duration kVaultTlsLifetime = std::chrono::minutes(1);

net::http::Method http_method(Request::Method method) {
  return method == Request::Method::get   ? net::http::Method::get
         : method == Request::Method::put ? net::http::Method::put
                                          : net::http::Method::post;
}

}  // namespace

core::Result<std::unique_ptr<Api>> Api::open(net::uv::Loop& loop, const config::Vault& config) {
  if (!config.enabled.value_or(false)) return std::unique_ptr<Api>();
  if (!config.address.starts_with("http://") && !config.address.starts_with("https://"))
    return core::invalid("vault.address must begin with http:// or https://");
  return std::unique_ptr<Api>(new Api(loop, config));
}

void Api::send(Request request, net::uv::Done<std::string> done) {
  const auto base = config_.address.substr(0, config_.address.find_last_not_of('/') + 1);
  auto url = base + "/v1/" + request.path;
  queued_.push_back({std::move(request), std::move(url), std::move(done)});
  start_queued();
}

void Api::start_queued() {
  for (; in_flight_ < kVaultRequestsMax && !queued_.empty(); queued_.pop_front()) {
    const auto started = start(queued_.front());
    if (started.ok()) continue;
    const Error error{
        Errc::unavailable,
        std::format("Vault at {}: {}", core::with_origins_only(config_.address), started.error().detail)};
    loop_.defer(lifetime_.guard([done = std::move(queued_.front().done), error]() mutable { done(error); }));
  }
}

core::Result<net::tls::ContextPtr> Api::tls() {
  if (tls_ && loop_.now() < tls_loaded_ + kVaultTlsLifetime) return tls_;
  net::tls::ClientOptions options{.ca_file = config_.ca_file,
                                  .ca_path = config_.ca_path,
                                  .cert_file = config_.cert_file,
                                  .key_file = config_.key_file,
                                  .skip_verify = config_.tls_skip_verify.value_or(false)};
  if (!config_.tls_server_name.empty()) options.names = {config_.tls_server_name};
  TRY(tls_, net::tls::Context::of_client(options));
  tls_loaded_ = loop_.now();
  return tls_;
}

// Takes `exchange` only if it succeeds.
core::Status Api::start(Exchange& exchange) {
  const auto& request = exchange.request;
  TRY(const auto url, net::http::parse_location(exchange.url));
  net::http::Outgoing out{.method = http_method(request.method),
                          .target = url.target,
                          .body = request.body,
                          .timeout = kVaultTimeout,
                          .body_bytes_max = core::limits::kVaultResponseBytesMax};
  if (url.https) {
    TRY(out.tls, tls());
  }
  const auto& ns = request.ns.empty() ? config_.ns : request.ns;
  // The namespace is a job's text.
  if ((ns + request.token).find_first_of(std::string_view("\r\n\0", 3)) != std::string::npos)
    return core::invalid("the Vault namespace or token contains a line break");
  out.headers.set("X-Vault-Request", "true");
  out.headers.set("Content-Type", "application/json");
  if (!request.token.empty()) out.headers.set("X-Vault-Token", request.token);
  if (!ns.empty() && !request.in_root_namespace) out.headers.set("X-Vault-Namespace", ns);
  TRY(const auto server, net::http::route_by_proxy(loop_, url, out, ::getenv));
  ++in_flight_;
  http_.send(
      server, std::move(out),
      [this, exchange = std::move(exchange)](const core::Result<net::http::Response>& response) mutable {
        on_response(std::move(exchange), response);
      });
  return core::ok_status();
}

void Api::on_response(Exchange exchange, const core::Result<net::http::Response>& response) {
  --in_flight_;
  const auto finish = [&](core::Result<std::string> result) {
    start_queued();
    exchange.done(std::move(result));
  };
  if (!response.ok())
    return finish(Error{
        Errc::unavailable,
        std::format("Vault at {}: {}", core::with_origins_only(config_.address), response.error().detail)});
  if (!core::vault::is_redirect(response->status))
    return finish(core::vault::response_body(response->status, response->body.text()));
  auto target = core::vault::redirect_target(exchange.url, response->headers.find("Location").value_or(""),
                                             exchange.redirects++);
  if (!target.ok()) return finish(target.error());
  exchange.url = std::move(*target);
  queued_.push_front(std::move(exchange));
  start_queued();
}

}  // namespace agent::vault
