// SPDX-License-Identifier: MPL-2.0
#include "agent/features/alerts/config/alerts.h"

#include <algorithm>
#include <format>

#include "agent/feature_table.h"
#include "core/base/limits/alerts.h"
#include "core/base/text/join.h"
#include "core/features/alerts/mail.h"

namespace agent::config {
namespace {

using core::health::AlertFormat;
using core::health::AlertKind;
using core::health::Receiver;
using core::health::ReceiverRequest;

constexpr core::Duration kDefaultHold = std::chrono::seconds(30);

bool has_control(std::string_view text) {
  return std::ranges::any_of(text, [](char c) { return static_cast<unsigned char>(c) < ' ' || c == '\x7f'; });
}

bool has_only_alphanumerics_and(std::string_view signs, std::string_view text) {
  return std::ranges::all_of(text, [&](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 || signs.find(c) != std::string_view::npos;
  });
}

// The base URL of the web UI for links in alerts, without "/ui/".
core::Result<std::string> pages_of(const std::string& link) {
  if (link.empty()) return link;
  if ((!link.starts_with("http://") && !link.starts_with("https://")) ||
      !has_only_alphanumerics_and(":/.-_~%[]", link) ||
      link.find_first_not_of('/', link.find(':') + 1) == link.npos)
    return core::invalid(
        "link must be an address like https://nomad.example.com, without a login or a query");
  auto out = link.substr(0, link.find_last_not_of('/') + 1);
  if (out.ends_with("/ui") && !out.ends_with("//ui")) out.resize(out.size() - 3);
  return out;
}

core::Status check_webhook(const ReceiverRequest& request, Receiver& out) {
  TRY(const auto url, receiver_url("webhook", request.webhook));
  out.target = url.server.host;
  const auto format = core::from_word<AlertFormat>(request.format.empty() ? "json" : request.format);
  if (!format || format == AlertFormat::email || format == AlertFormat::heartbeat)
    return core::invalid("format must be json, slack, ntfy or alertmanager, not " +
                         core::quoted(request.format));
  out.format = *format;
  if (has_control(request.authorization)) return core::invalid("authorization must be one line");
  return core::ok_status();
}

core::Status check_mail(const ReceiverRequest& request, Receiver& out) {
  TRY(mail_server(request.smtp));
  if (request.username.empty() != request.password.empty())
    return core::invalid("username and password must be set together");
  if (has_control(request.username) || has_control(request.password))
    return core::invalid("username and password must each be one line");
  if (!core::health::is_mail_address(mail_sender(request)))
    return core::invalid("from must be an address like nomad@example.com");
  if (request.to.empty() || request.to.size() > core::limits::kMailRecipientsMax)
    return core::invalid(std::format("to must have 1 to {} addresses", core::limits::kMailRecipientsMax));
  for (const auto& recipient : request.to)
    if (!core::health::is_mail_address(recipient))
      return core::invalid("to must have addresses like ops@example.com, not " + core::quoted(recipient));
  out.target = core::join(request.to, ", ");
  out.format = AlertFormat::email;
  return core::ok_status();
}

// A setting that would have no effect is a mistake.
core::Status check_combination(const ReceiverRequest& r) {
  if (r.webhook.empty() && r.smtp.empty() && r.heartbeat.empty())
    return core::invalid("set webhook, smtp or heartbeat");
  if (!r.webhook.empty() && !r.smtp.empty())
    return core::invalid("webhook and smtp exclude each other: use two receivers");
  const bool format_fits = r.format.empty() || (r.format == "email" && !r.smtp.empty());
  if (r.webhook.empty() && (!format_fits || !r.authorization.empty()))
    return core::invalid("format and authorization need webhook");
  if (r.smtp.empty() && !(r.username.empty() && r.password.empty() && r.from.empty() && r.to.empty()))
    return core::invalid("username, password, from and to need smtp");
  if (r.webhook.empty() && r.smtp.empty() &&
      !(r.hold.empty() && r.link.empty() && r.kinds.empty() && r.namespaces.empty()))
    return core::invalid("hold, link, kinds and namespaces need webhook or smtp");
  return core::ok_status();
}

core::Status check_alerts(const Config& config) {
  if (!config.alerts.empty() && !config.server.enabled)
    return core::invalid("alert needs server.enabled: only servers post alerts");
  for (const auto& block : config.alerts)
    if (const auto checked = check_receiver(block.name, request_of(block)); !checked.ok())
      return core::within("alert " + core::quoted(block.name), checked.error());
  return core::ok_status();
}

}  // namespace

extern const FeatureTable kAlertsAgentTable{.check_config = check_alerts};

core::Result<Receiver> check_receiver(const std::string& name, const ReceiverRequest& request) {
  if (name.empty() || !has_only_alphanumerics_and("-_", name))
    return core::invalid("the name may contain only letters, digits, - and _");
  TRY(check_combination(request));
  Receiver out{.name = name,
               .format = AlertFormat::heartbeat,
               .heartbeat = !request.heartbeat.empty(),
               .namespaces = request.namespaces};
  if (!request.webhook.empty()) TRY(check_webhook(request, out));
  if (!request.smtp.empty()) TRY(check_mail(request, out));
  if (out.heartbeat) TRY(receiver_url("heartbeat", request.heartbeat));
  for (const auto& word : request.kinds) {
    const auto kind = core::from_word<AlertKind>(word);
    if (!kind)
      return core::invalid("kinds must be job, node, server, backup or certificate, not " +
                           core::quoted(word));
    out.kinds.push_back(*kind);
  }
  const auto hold = request.hold.empty() ? kDefaultHold : core::parse_duration(request.hold);
  if (!hold.ok()) return core::invalid("hold must be a duration like 30s, not " + core::quoted(request.hold));
  if (*hold < core::Duration::zero()) return core::invalid("hold must not be negative");
  out.hold = *hold;
  TRY(out.pages, pages_of(request.link));
  return out;
}

ReceiverRequest request_of(const Alert& block) {
  return {{.webhook = block.webhook.text,
           .authorization = block.authorization.text,
           .heartbeat = block.heartbeat.text,
           .smtp = block.smtp,
           .username = block.username,
           .password = block.password.text,
           .from = block.from,
           .to = block.to,
           .ca_file = block.ca_file},
          block.format,
          block.hold ? core::format_duration(*block.hold) : "",
          block.link,
          block.namespaces,
          block.kinds};
}

// `gather` covers nodes that fail together: their heartbeats are between one and two times
// `min_heartbeat_ttl` apart.
core::server::alert::Rule common_rule(const Config& config) {
  return {.sender = {config.region, "", config.ui.label.text},
          .pages = config.ui.enabled.value_or(true)
                       ? (config.tls.http ? "https://" : "http://") + config.advertise.http
                       : "",
          .gather = 2 * config.server.min_heartbeat_ttl + std::chrono::seconds(1)};
}

core::Result<net::http::Url> receiver_url(const std::string& key, std::string_view text) {
  auto url = net::http::parse_location(text);
  if (!url.ok() || has_control(text) || text.find(' ') != text.npos)
    return core::invalid(key + " must be an address that begins with http:// or https://");
  if (!url->login.empty())
    return core::invalid(key + " must not contain a user name or password" +
                         (key == "webhook" ? ": set authorization instead" : ""));
  return url;
}

core::Result<MailServer> mail_server(std::string_view text) {
  const bool implicit_tls = text.starts_with("smtps://");
  if (text.find('@') != text.npos)
    return core::invalid("smtp must not contain a login: set username and password instead");
  if (implicit_tls || text.starts_with("smtp://")) {
    auto place = text.substr(text.find("://") + 3);
    if (place.ends_with('/')) place.remove_suffix(1);
    if (auto address = core::parse_host_port(place, implicit_tls ? 465 : 587);
        address.ok() && !address->host.empty() && has_only_alphanumerics_and(".-_:[]", place)) {
      if (!implicit_tls && address->port == 465)
        return core::invalid("port 465 needs smtps:// in place of smtp://");
      return MailServer{std::move(*address), implicit_tls};
    }
  }
  return core::invalid(
      "smtp must be smtp://HOST:PORT for STARTTLS, or smtps://HOST:PORT for TLS from the start");
}

const std::string& mail_sender(const core::health::Destination& destination) {
  return destination.from.empty() ? destination.username : destination.from;
}

}  // namespace agent::config
