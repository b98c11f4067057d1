// SPDX-License-Identifier: MPL-2.0
#include "core/health/alert_formats.h"

#include <fmt/format.h>

#include <algorithm>

#include "core/base/json_members.h"
#include "core/base/limits.h"
#include "core/base/text/utf8.h"

namespace core::health {
namespace {

// Alertmanager ends an alert by itself unless it is repeated, or has an end.
constexpr Duration kUntilResolved = std::chrono::hours(365 * 24);

std::string title_of(const Message& message) {
  const auto& first = message.alerts.front();
  const auto more = message.alerts.size() - 1;
  return fmt::format("{}{}{}", message.resolved ? "Resolved: " : "", first.summary,
                     more == 0 ? "" : fmt::format(", and {} more", more));
}

std::string text_of(const Message& message) {
  std::string out;
  for (const auto& alert : message.alerts) {
    const auto part = (message.resolved ? "Resolved: " : "") + alert.summary +
                      (alert.text.empty() ? "" : "\n" + alert.text) + "\n";
    if (!out.empty() && out.size() + part.size() > limits::kAlertChatBytesMax) {
      out += fmt::format("and {} more\n", message.alerts.data() + message.alerts.size() - &alert);
      break;
    }
    out += part;
  }
  out.pop_back();
  std::ranges::replace_if(
      out, [](char c) { return c != '\n' && static_cast<unsigned char>(c) < ' '; }, ' ');
  return utf8::repaired(out);
}

// Slack has three characters to escape. Mattermost and Discord, which take the same hooks, find mentions and
// markup anywhere but in a block of code.
std::string for_chat(const std::string& text) {
  std::string out = "```\n";
  for (const char c : text)
    out += c == '&' ? "&amp;" : c == '<' ? "&lt;" : c == '>' ? "&gt;" : c == '`' ? "'" : std::string(1, c);
  return out + "\n```";
}

std::string header_value(std::string text) {
  std::ranges::replace_if(
      text, [](char c) { return static_cast<unsigned char>(c) < ' ' || static_cast<unsigned char>(c) > '~'; },
      '?');
  return text.substr(0, 200);
}

void write_for_alertmanager(json::Writer& w, const Message& message, const Sender& sender) {
  using Texts = std::map<std::string, std::string>;
  w.begin_array();
  for (const auto& alert : message.alerts) {
    Texts labels{{"alertname", "NomadNeedsAttention"},
                 {"kind", std::string(to_word(alert.kind))},
                 {"name", alert.name},
                 {"region", sender.region},
                 {"rule", sender.rule}};
    if (!alert.ns.empty()) labels["namespace"] = alert.ns;
    JsonMembers(w)
        .add("labels", labels)
        .add("annotations", Texts{{"summary", alert.summary}, {"description", alert.text}, {"id", alert.id}})
        .add("startsAt", alert.since)
        .add("endsAt", alert.until.at.set() ? std::max(alert.until, alert.since)
                                            : Timestamp{alert.since.at + kUntilResolved});
  }
  w.end_array();
}

}  // namespace

Post post_of(const Message& message, AlertFormat format, const Sender& sender) {
  Post out{{{"Idempotency-Key", message.id}}, {}};
  json::Writer w;
  switch (format) {
    case AlertFormat::json:
      JsonMembers(w)
          .add("ID", message.id)
          .text("Status", message.resolved ? "resolved" : "firing")
          .add("Region", sender.region)
          .add("Rule", sender.rule)
          .add("Summary", title_of(message))
          .add("Alerts", message.alerts);
      break;
    case AlertFormat::slack:
      JsonMembers(w).add("text", for_chat(text_of(message)));
      break;
    case AlertFormat::alertmanager:
      write_for_alertmanager(w, message, sender);
      break;
    case AlertFormat::ntfy:
      out.headers.insert(out.headers.end(), {{"Content-Type", "text/plain; charset=utf-8"},
                                             {"Title", header_value(title_of(message))},
                                             {"Priority", message.resolved ? "default" : "high"},
                                             {"Tags", message.resolved ? "white_check_mark" : "warning"}});
      out.body = text_of(message);
      return out;
  }
  out.headers.emplace_back("Content-Type", "application/json");
  out.body = w.take();
  return out;
}

}  // namespace core::health
