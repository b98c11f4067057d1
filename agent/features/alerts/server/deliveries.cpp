// SPDX-License-Identifier: MPL-2.0
#include "agent/features/alerts/server/deliveries.h"

#include <cstdlib>
#include <fstream>

#include "core/base/text/integer.h"
#include "core/features/alerts/mail.h"
#include "net/http/client/proxy.h"

namespace agent::server {
namespace {

// Healthchecks answers a heartbeat that it ignores with the status 200, and one of these texts.
core::server::alert::Posted outcome_of(const std::string& host, bool heartbeat,
                                       const core::Result<net::http::Response>& answer) {
  if (!answer.ok())
    return {.timed_out = answer.error().code == core::Errc::timeout,
            .error = host + ": " + answer.error().detail};
  for (const std::string ignored : {"OK (not found)", "OK (rate limited)"})
    if (heartbeat && answer->body.text().starts_with(ignored))
      return {.error = host + " ignores the call, and answers " + core::quoted(ignored)};
  if (answer->status / 100 == 2) return {.status = answer->status};
  const auto after = answer->headers.find("Retry-After").value_or("");
  const auto seconds = core::parse_integer<std::uint32_t>(after.substr(0, after.find('.'))).value_or(0);
  return {.status = answer->status,
          .error = host + " answered with status " + std::to_string(answer->status),
          .retry_after = std::chrono::seconds(seconds)};
}

}  // namespace

void Deliveries::post(const Destination& to, core::server::alert::Post post, const Done& done) {
  const auto sent =
      to.smtp.empty() ? call_webhook(to, std::move(post.request), done) : send_mail(to, post, done);
  if (!sent.ok()) done({.error = sent.error().detail});
}

void Deliveries::ping(const Destination& to, const Done& done) {
  if (const auto sent = call_heartbeat(to, done); !sent.ok()) done({.error = sent.error().detail});
}

core::Status Deliveries::call_webhook(const Destination& to, core::health::Post post, const Done& done) {
  TRY(const auto url, config::receiver_url("webhook", to.webhook));
  net::http::Outgoing request{.method = net::http::Method::post, .body = std::move(post.body)};
  if (url.https) {
    TRY(request.tls, trust(to, false));
  }
  for (const auto& [name, value] : post.headers) request.headers.set(name, value);
  if (!to.authorization.empty()) request.headers.set("Authorization", to.authorization);
  return send(url, std::move(request), done);
}

// GET is the one method that all switches take. The switch is often a public service beside a private
// webhook: it does not get the webhook's authorization, and the system's CAs verify it too.
core::Status Deliveries::call_heartbeat(const Destination& to, const Done& done) {
  TRY(const auto url, config::receiver_url("heartbeat", to.heartbeat));
  net::http::Outgoing request{.method = net::http::Method::get};
  if (url.https) {
    TRY(request.tls, trust(to, true));
  }
  return send(url, std::move(request), done);
}

core::Status Deliveries::send(const net::http::Url& url, net::http::Outgoing request, const Done& done) {
  const bool heartbeat = request.method == net::http::Method::get;
  request.target = url.target;
  request.timeout = core::limits::kWebhookTimeMax;
  request.headers.set("Host", url.host);
  TRY(const auto server, net::http::route_by_proxy(loop_, url, request, ::getenv));
  client_.send(server, std::move(request),
               [done, heartbeat, host = url.server.host](const core::Result<net::http::Response>& answer) {
                 done(outcome_of(host, heartbeat, answer));
               });
  return core::ok_status();
}

core::Status Deliveries::send_mail(const Destination& to, const core::server::alert::Post& post,
                                   const Done& done) {
  TRY(const auto server, config::mail_server(to.smtp));
  TRY(auto tls, trust(to, false));
  const auto& from = config::mail_sender(to);
  core::server::alert::SmtpSession::Order order{
      .host = server.address.host,
      .implicit_tls = server.implicit_tls,
      .username = to.username,
      .password = to.password,
      .from = from,
      .to = to.to,
      .mail = core::health::mail_of(post.request, from, to.to, loop_.wall())};
  std::erase_if(order.to, [&](const std::string& one) { return std::ranges::count(post.reached, one) > 0; });
  if (order.to.empty()) {
    done({.status = 200});
    return core::ok_status();
  }
  const auto place = mails_.emplace(mails_.end());
  place->emplace(loop_, server.address, std::move(tls), std::move(order),
                 [this, place, done](core::server::alert::Posted outcome) {
                   mails_.erase(place);
                   done(std::move(outcome));
                 });
  return core::ok_status();
}

core::Result<net::tls::ContextPtr> Deliveries::trust(const Destination& to, bool also_system) {
  also_system = also_system && !(to.ca_file.empty() && to.ca.empty());
  auto& context = tls_[{to.ca_file, to.ca, also_system}];
  if (context) return context;
  net::tls::ClientOptions options{.ca_file = to.ca_file, .ca_pem = to.ca, .also_system = also_system};
  if (also_system && !to.ca_file.empty()) {
    std::ifstream file(to.ca_file);  // if it cannot be read, of_client() says why
    std::getline(file, options.ca_pem, '\0');
  }
  TRY(context, net::tls::Context::of_client(options));
  return context;
}

}  // namespace agent::server
