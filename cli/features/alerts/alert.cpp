// SPDX-License-Identifier: MPL-2.0
// `alert list`, `alert test` and `alert silence`.
#include "cli/call.h"
#include "cli/command.h"
#include "cli/commands.h"
#include "cli/moment.h"
#include "core/features/alerts/alerts.h"

namespace cli {
namespace {

using core::health::AlertsStatus;

// Scripts read the first table, so these columns have their own. It is left out if it would tell nothing new.
void print_destinations(const Call& call, const std::vector<AlertsStatus::Rule>& rules) {
  const auto is_plain_block = [](const AlertsStatus::Rule& rule) {
    return !rule.stored && !rule.heartbeat && rule.format != core::health::AlertFormat::email;
  };
  if (std::ranges::all_of(rules, is_plain_block)) return;
  std::vector<Row> rows{{"Name", "Source", "Target", "Heartbeat"}};
  for (const auto& rule : rules) {
    const auto beat = rule.heartbeat_error.empty() ? "each minute" : "failing: " + rule.heartbeat_error;
    rows.push_back(
        {rule.name, rule.stored ? "stored" : "alert block", rule.target, rule.heartbeat ? beat : ""});
  }
  call.out("\nReceivers\n" + call.table(std::move(rows)));
}

core::Result<int> list_alerts(Call& call) {
  constexpr auto kFailing = "Error querying alerts";
  TRY(const auto reply, call.get(kFailing, "/v1/alerts"));
  if (call.as_data()) return call.show_data(reply.body.root());
  TRY(const auto status, call.shown<AlertsStatus>(kFailing, reply.body.root()));
  std::vector<Row> rules{{"Name", "Format", "Open", "Not Posted", "Dropped", "Error"}},
      open{{"Alert", "Kind", "Since", "Summary"}},
      silences{{"ID", "Name", "Kind", "Namespace", "Until", "Comment"}};
  for (const auto& rule : status.rules) {
    rules.push_back({rule.name, std::string(core::to_word(rule.format)), std::to_string(rule.open.size()),
                     std::to_string(rule.queued), std::to_string(rule.dropped), rule.error});
    for (const auto& alert : rule.open)
      open.push_back(
          {rule.name, std::string(core::to_word(alert.kind)), local_time(alert.since.at), alert.summary});
  }
  for (const auto& one : status.silences)
    silences.push_back({one.id, one.name, one.kind, one.ns, local_time(one.until.at), one.comment});
  call.out(status.rules.empty() ? "This server has no alert block"
                                : call.table(std::move(rules), {"Error"}, ""));
  print_destinations(call, status.rules);
  if (open.size() > 1) call.out("\nOpen\n" + call.table(std::move(open)));
  if (silences.size() > 1) call.out("\nSilences\n" + call.table(std::move(silences), {"Comment"}, ""));
  return 0;
}

core::Result<int> test_alert(Call& call) {
  TRY(call.put("Error posting the test", "/v1/alerts/test/" + path_id(call.word(0)), "{}"));
  call.out("The receiver has accepted the test message");
  return 0;
}

core::Result<int> silence_alerts(Call& call) {
  if (call.has("end")) {
    if (call.has("for") || call.has("kind") || call.has("comment"))
      return call.misused("-end takes only the id of a silence");
    if (const auto ended = call.api.remove("/v1/alerts/silence/" + path_id(call.word(0))); !ended.ok())
      return core::within("Error ending the silence", ended.error());
    call.out("The silence has ended");
    return 0;
  }
  constexpr auto kFailing = "Error silencing alerts";
  const std::map<std::string, std::string> body{
      {"Name", call.word(0)},
      {"Namespace", call.text("namespace") == "*" ? "" : call.text("namespace")},
      {"Kind", call.text("kind")},
      {"For", call.has("for") ? call.text("for") : "1h"},
      {"Comment", call.text("comment")}};
  TRY(const auto reply, call.put(kFailing, "/v1/alerts/silences", core::to_json(body)));
  TRY(const auto made, call.shown<core::health::Silence>(kFailing, reply.body.root()));
  call.out("Silence " + made.id + " lasts until " + local_time(made.until.at));
  return 0;
}

}  // namespace

Commands alert_commands() {
  return {{{"alert list", "Lists the receivers, the open alerts and the silences", {}, {kJson, kTemplate}},
           list_alerts},
          {{"alert test",
            "Sends a test message to a receiver",
            {"name"},
            {},
            "Sends a test message and a heartbeat from a server, and reports whether they were accepted."},
           test_alert},
          {{"alert silence",
            "Silences alerts for a while",
            {"name"},
            {option("for", "duration", "The duration of the silence. Default: 1h."),
             option("kind", "kind", "Silence only this kind: job, node, server, backup or certificate."),
             option("comment", "text", "The reason for the silence."),
             flag("end", "End the silence whose ID is given as the argument.")},
            "Suppresses new alerts about the job, node or server with this name. In the name, * matches any "
            "text. With -namespace, the silence applies only to jobs in that namespace. Alerts for problems "
            "that remain are sent when the silence ends."},
           silence_alerts}};
}

}  // namespace cli
