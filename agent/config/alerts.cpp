// SPDX-License-Identifier: MPL-2.0
#include "agent/config/alerts.h"

#include <algorithm>

namespace agent::config {
namespace {

using core::health::AlertFormat;
using core::health::AlertKind;

constexpr core::Duration kDefaultHold = std::chrono::seconds(30);

bool has_control(std::string_view text) {
  return std::ranges::any_of(text, [](char c) { return static_cast<unsigned char>(c) < ' ' || c == '\x7f'; });
}

}  // namespace

core::Result<net::http::Url> webhook_url(const Alert& alert) {
  const std::string_view text = alert.webhook.text;
  const bool https = text.starts_with("https://");
  const auto target = std::min(text.find_first_of("/?", std::string_view("https://").size()), text.size());
  auto url =
      net::http::parse_url(text.substr(0, target), https ? 443 : 80, net::http::Schemes::http_and_https);
  if (!url.ok() || !(https || text.starts_with("http://")) || has_control(text) ||
      text.find(' ') != text.npos)
    return core::invalid("webhook must be an address that begins with http:// or https://");
  if (text.substr(0, target).find('@') != text.npos)
    return core::invalid("webhook must not contain a user name or password: set authorization instead");
  url->base_path = (text.substr(target).starts_with('/') ? "" : "/") + std::string(text.substr(target));
  return url;
}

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
  if (has_control(alert.authorization.text)) return refuse("authorization must be one line");
  return core::ok_status();
}

AlertFormat format_of(const Alert& alert) {
  return core::from_word<AlertFormat>(alert.format).value_or(AlertFormat::json);
}

// A node's heartbeats are between one and two times `heartbeat_ttl` apart.
core::health::Alerter::Rule rule_of(const Alert& alert, core::Duration heartbeat_ttl) {
  core::health::Alerter::Rule out{.namespaces = alert.namespaces,
                                  .hold = alert.hold.value_or(kDefaultHold),
                                  .gather = 2 * heartbeat_ttl + std::chrono::seconds(1)};
  for (const auto& kind : alert.kinds) out.kinds.push_back(*core::from_word<AlertKind>(kind));
  return out;
}

}  // namespace agent::config
