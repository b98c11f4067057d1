// SPDX-License-Identifier: MPL-2.0
#include "core/features/alerts/alert_formats.h"

#include <algorithm>
#include <format>
#include <map>

#include "core/base/json_members.h"
#include "core/base/limits/alerts.h"
#include "core/base/text/join.h"
#include "core/base/text/url.h"
#include "core/base/text/utf8.h"

namespace core::health {
namespace {

// The size limits, in bytes, of the parts of a chat message. The rest is for the alerts.
constexpr std::size_t kLabelRoom = 80, kLinkRoom = 300, kFrameRoom = 40;
constexpr std::size_t kHeadlineRoom = 400, kTitleRoom = 200;
constexpr std::string_view kResolvedLead = "Resolved: ";

// At most `room` bytes of valid UTF-8. Slack has three characters to escape. Mattermost and Discord, which
// take the same hooks, find mentions and markup anywhere but in a block of code, so the text must not close
// its code block.
std::string chat_text(std::string_view raw, AlertFormat format, std::size_t room) {
  const auto text = utf8::repaired(raw);
  const bool slack = format == AlertFormat::slack;
  std::string out;
  for (std::size_t at = 0, size = 0; at < text.size(); at += size) {
    size = utf8::character_size(text, at);
    auto piece = std::string_view(text).substr(at, size);
    const char c = piece.front();
    if (c != '\n' && static_cast<unsigned char>(c) < ' ') piece = " ";
    if (slack) piece = c == '&' ? "&amp;" : c == '<' ? "&lt;" : c == '>' ? "&gt;" : c == '`' ? "'" : piece;
    if (out.size() + piece.size() + 3 > room) return room < 3 ? "" : out + "...";
    out += piece;
  }
  return out;
}

std::size_t room_for_alerts(AlertFormat format) {
  const auto all = format == AlertFormat::slack  ? limits::kAlertChatBytesMax
                   : format == AlertFormat::ntfy ? limits::kAlertNtfyBytesMax
                                                 : limits::kAlertMailBytesMax;
  return all - kLabelRoom - kLinkRoom - kFrameRoom;
}

std::string_view lead_of(const Message& message, const Alert& alert) {
  if (message.resolved) return kResolvedLead;
  return std::ranges::find(message.milder, alert.id, &Alert::id) != message.milder.end() ? "Worse: " : "";
}

std::string title_of(const Message& message) {
  const auto& first = message.alerts.front();
  const auto more = message.alerts.size() - 1;
  return std::format("{}{}{}", lead_of(message, first), first.summary,
                     more == 0 ? "" : std::format(", and {} more", more));
}

std::string link_of(const std::string& pages, std::span<const Alert> alerts) {
  if (pages.empty()) return "";
  const auto& first = alerts.front();
  const auto overview = pages + "/ui/";
  if (alerts.size() > 1) return overview;
  const auto link = first.kind == AlertKind::job
                        ? overview + "jobs/" + percent_encode(first.name) + "@" + percent_encode(first.ns)
                        : overview;
  return link.size() <= kLinkRoom ? link : overview;
}

// Every alert gets its headline, and the first ones get their causes as far as there is room.
std::string text_of(const Message& message, AlertFormat format, const Sender& sender) {
  const auto count = alerts_that_fit(message.alerts, format);
  auto room = room_for_alerts(format);
  std::vector<std::string> parts;
  for (const auto& alert : std::span(message.alerts).first(count)) {
    parts.push_back(std::string(lead_of(message, alert)) + chat_text(alert.summary, format, kHeadlineRoom));
    room -= parts.back().size() + 1;
  }
  std::string out = sender.label.empty() ? "" : "[" + chat_text(sender.label, format, kLabelRoom) + "]\n";
  for (std::size_t i = 0; i < count; ++i) {
    out += parts[i] + "\n";
    for (const auto* more : {&message.alerts[i].text, &message.alerts[i].remedy}) {
      if (more->empty() || room < kFrameRoom) continue;
      const auto lines = chat_text(*more, format, room - 1) + "\n";
      room -= lines.size();
      out += lines;
    }
  }
  if (count < message.alerts.size()) out += std::format("and {} more\n", message.alerts.size() - count);
  out.pop_back();
  return out;
}

std::string header_value(std::string text) {
  std::ranges::replace_if(
      text, [](char c) { return static_cast<unsigned char>(c) < ' ' || static_cast<unsigned char>(c) > '~'; },
      '?');
  return text.substr(0, kTitleRoom);
}

// Alertmanager identifies an alert by its labels, so an alert that release 0.3 has sent keeps its old labels.
void write_for_alertmanager(json::Writer& w, const Alert& alert, const Message& message, const Sender& sender,
                            Timestamp ends) {
  using Texts = std::map<std::string, std::string>;
  Texts labels{{"alertname", "NomadNeedsAttention"},
               {"kind", std::string(to_word(alert.kind))},
               {"name", alert.name},
               {"region", sender.region},
               {"rule", sender.rule}};
  if (!alert.ns.empty()) labels["namespace"] = alert.ns;
  if (alert.cause != CauseKind::none) {
    labels["severity"] = to_word(alert.severity);
    if (alert.kind != AlertKind::job) labels["cause"] = to_word(alert.cause);
    if (!alert.groups.empty()) labels["groups"] = join(alert.groups, ",");
    if (alert.problem.starts_with("route/")) labels["problem"] = alert.problem;
    if (!sender.label.empty()) labels["cluster"] = sender.label;
  }
  Texts annotations{{"summary", alert.summary}, {"description", alert.text}, {"id", alert.id}};
  if (!alert.remedy.empty()) annotations["remedy"] = alert.remedy;
  JsonMembers members(w);
  members.add("labels", labels).add("annotations", annotations).add("startsAt", std::min(alert.since, ends));
  members.add("endsAt", ends);
  if (!message.pages.empty()) members.add("generatorURL", link_of(message.pages, {&alert, 1}));
}

}  // namespace

std::size_t alerts_that_fit(std::span<const Alert> alerts, AlertFormat format) {
  const auto most = std::min(alerts.size(), limits::kAlertsPerMessageMax);
  if (format == AlertFormat::json || format == AlertFormat::alertmanager) return most;
  std::size_t count = 0;
  for (std::size_t bytes = 0; count < most; ++count) {
    bytes += kResolvedLead.size() + chat_text(alerts[count].summary, format, kHeadlineRoom).size() + 1;
    if (bytes > room_for_alerts(format)) break;
  }
  return count;
}

Post post_of(const Message& message, AlertFormat format, const Sender& sender, WallTime now) {
  Post out{{{"Idempotency-Key", message.id}}, {}};
  const auto link = link_of(message.pages, message.alerts);
  const auto last_line = link.empty() || link.size() > kLinkRoom ? "" : "\n" + link;
  const auto title = (sender.label.empty() ? "" : "[" + sender.label + "] ") + title_of(message);
  json::Writer w;
  switch (format) {
    case AlertFormat::heartbeat:
      UNREACHABLE();
    case AlertFormat::email:
      return {
          {}, text_of(message, format, sender) + last_line, message.id, chat_text(title, format, kTitleRoom)};
    case AlertFormat::json:
      JsonMembers(w)
          .add("ID", message.id)
          .text("Status", message.resolved ? "resolved" : "firing")
          .add("Region", sender.region)
          .add("Rule", sender.rule)
          .add("Summary", title_of(message))
          .add("Alerts", message.alerts)
          .add("Cluster", sender.label)
          .add("Link", link);
      break;
    case AlertFormat::slack:
      JsonMembers(w).add("text", "```\n" + text_of(message, format, sender) + "\n```" + last_line);
      break;
    case AlertFormat::alertmanager:
      w.begin_array();
      for (const auto& alert : message.milder) write_for_alertmanager(w, alert, message, sender, {now});
      for (const auto& alert : message.alerts)
        write_for_alertmanager(
            w, alert, message, sender,
            alert.until.at.set() ? alert.until : Timestamp{now + limits::kAlertmanagerMemory});
      w.end_array();
      break;
    case AlertFormat::ntfy:
      out.headers.insert(out.headers.end(), {{"Content-Type", "text/plain; charset=utf-8"},
                                             {"Title", header_value(title)},
                                             {"Priority", message.resolved ? "default" : "high"},
                                             {"Tags", message.resolved ? "white_check_mark" : "warning"}});
      if (!link.empty()) out.headers.emplace_back("Click", link);
      out.body = text_of(message, format, sender) + last_line;
      return out;
  }
  out.headers.emplace_back("Content-Type", "application/json");
  out.body = w.take();
  return out;
}

}  // namespace core::health
