// SPDX-License-Identifier: MPL-2.0
#include "agent/features/alerts/config/alerts.h"

#include <algorithm>
#include "agent/feature_table.h"

namespace agent::config {
namespace {

using core::health::AlertFormat;
using core::health::AlertKind;

constexpr core::Duration kDefaultHold = std::chrono::seconds(30);

bool has_control(std::string_view text) {
  return std::ranges::any_of(text, [](char c) { return static_cast<unsigned char>(c) < ' ' || c == '\x7f'; });
}

bool is_plain_link(std::string_view link) {
  const auto plain = [](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 ||
           std::string_view(":/.-_~%[]").find(c) != std::string_view::npos;
  };
  return (link.starts_with("http://") || link.starts_with("https://")) && std::ranges::all_of(link, plain) &&
         link.find_first_not_of('/', link.find(':') + 1) != link.npos;
}

// The base URL of the web UI for links in alerts, without "/ui/". Empty if the UI is disabled and no `link`
// is set.
std::string pages_of(const Alert& alert, const Config& config) {
  if (alert.link.empty())
    return config.ui.enabled.value_or(true)
               ? (config.tls.http ? "https://" : "http://") + config.advertise.http
               : "";
  auto out = alert.link.substr(0, alert.link.find_last_not_of('/') + 1);
  if (out.ends_with("/ui") && !out.ends_with("//ui")) out.resize(out.size() - 3);
  return out;
}

// The error names the block and the setting, and never shows the webhook.
core::Status check_alert(const Alert& alert) {
  const auto refuse = [&](const std::string& why) {
    return core::invalid("alert " + core::quoted(alert.name) + ": " + why);
  };
  const auto fits = [](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '-' || c == '_';
  };
  if (alert.name.empty() || !std::ranges::all_of(alert.name, fits))
    return refuse("the name may contain only letters, digits, - and _");
  if (const auto url = webhook_url(alert); !url.ok()) return refuse(url.error().detail);
  if (!alert.format.empty() && !core::from_word<AlertFormat>(alert.format))
    return refuse("format must be json, slack, ntfy or alertmanager, not " + core::quoted(alert.format));
  for (const auto& kind : alert.kinds)
    if (!core::from_word<AlertKind>(kind))
      return refuse("kinds must be job, node, server, backup or certificate, not " + core::quoted(kind));
  if (alert.hold && *alert.hold < core::Duration::zero()) return refuse("hold must not be negative");
  if (!alert.link.empty() && !is_plain_link(alert.link))
    return refuse("link must be an address like https://nomad.example.com, without a login or a query");
  if (has_control(alert.authorization.text)) return refuse("authorization must be one line");
  return core::ok_status();
}

core::Status check_alerts(const Config& config) {
  if (!config.alerts.empty() && !config.server.enabled)
    return core::invalid("alert needs server.enabled: only servers post alerts");
  for (const auto& alert : config.alerts) TRY(check_alert(alert));
  return core::ok_status();
}

}  // namespace

extern const FeatureTable kAlertsAgentTable{.check_config = check_alerts};

core::Result<net::http::Url> webhook_url(const Alert& alert) {
  const std::string_view text = alert.webhook.text;
  auto url = net::http::parse_location(text);
  if (!url.ok() || has_control(text) || text.find(' ') != text.npos)
    return core::invalid("webhook must be an address that begins with http:// or https://");
  if (!url->login.empty())
    return core::invalid("webhook must not contain a user name or password: set authorization instead");
  return url;
}

AlertFormat format_of(const Alert& alert) {
  return core::from_word<AlertFormat>(alert.format).value_or(AlertFormat::json);
}

// `gather` covers nodes that fail together: their heartbeats are between one and two times
// `min_heartbeat_ttl` apart.
core::server::alert::Rule rule_of(const Alert& alert, const Config& config) {
  core::server::alert::Rule out{.sender = {config.region, alert.name, config.ui.label.text},
                                .format = format_of(alert),
                                .pages = pages_of(alert, config),
                                .namespaces = alert.namespaces,
                                .hold = alert.hold.value_or(kDefaultHold),
                                .gather = 2 * config.server.min_heartbeat_ttl + std::chrono::seconds(1)};
  for (const auto& kind : alert.kinds) out.kinds.push_back(*core::from_word<AlertKind>(kind));
  return out;
}

}  // namespace agent::config
