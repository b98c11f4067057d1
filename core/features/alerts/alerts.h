// SPDX-License-Identifier: MPL-2.0
// Alerts, messages and silences as they are stored and shown. Announced alerts and unposted messages form a
// ledger in the replicated state: a message is posted after it is stored, and removed after the receiver has
// answered. So a new leader loses none, and one that it repeats has the same id.
#pragma once

#include <algorithm>

#include "core/base/text/keyword.h"
#include "core/health/problem.h"
#include "core/model/record.h"
#include "core/model/view.h"

namespace core::health {

// Names of records of the kind `cluster`, followed by the rule's name and the silence's id.
inline constexpr std::string_view kLedgerRecords = "alert/", kSilenceRecords = "silence/";

// The problem of a webhook is an alert of the kind `server`.
enum class AlertKind : std::uint8_t { job, node, server, backup, certificate };
constexpr std::array<std::string_view, 5> words(AlertKind) {
  return {"job", "node", "server", "backup", "certificate"};
}

// heartbeat: the rule only calls its heartbeat URL, and sends no messages.
enum class AlertFormat : std::uint8_t { json, slack, ntfy, alertmanager, email, heartbeat };
constexpr std::array<std::string_view, 6> words(AlertFormat) {
  return {"json", "slack", "ntfy", "alertmanager", "email", "heartbeat"};
}

// A problem as it was announced.
struct Alert {
  std::string id = {};
  AlertKind kind = AlertKind::job;
  std::string ns = {}, name = {};
  std::string summary = {};  // one line
  std::string text = {};     // the causes
  Timestamp since = {}, until = {};
  bool follows_node = false;
  std::string problem = {};  // its id
  Severity severity = Severity::warning;
  CauseKind cause = CauseKind::none;  // none: release 0.3 has announced it
  std::string remedy = {};
  std::vector<std::string> groups = {};  // that were announced as down, sorted
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &Alert::id);
    visit("Kind", &Alert::kind);
    visit("Namespace", &Alert::ns);
    visit("Name", &Alert::name);
    visit("Summary", &Alert::summary);
    visit("Text", &Alert::text);
    visit("Since", &Alert::since);
    visit("Until", &Alert::until);
    visit("Problem", &Alert::problem);
    visit("Severity", &Alert::severity);
    visit("Cause", &Alert::cause);
    visit("Remedy", &Alert::remedy);
    visit("Groups", &Alert::groups, kLevel5, kOmittedIfUnused);
  }
};

// Without an id, a text and a remedy.
Alert alert_of(const Problem& problem);
// Whether `now` is a later announcement of `before`. False for an alert that was taken over from release 0.3.
inline bool is_worse(const Alert& now, const Alert& before) {
  return (now.severity > before.severity || !std::ranges::includes(before.groups, now.groups)) &&
         now.cause != CauseKind::none;
}

struct Message {
  std::string id;
  bool resolved = false;
  std::vector<Alert> alerts;
  std::vector<Alert> milder = {};  // those of `alerts` that have got worse, as they were announced before
  std::string pages = {};  // the address of the web pages; stored, so that a repeat is the same message
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &Message::id);
    visit("Resolved", &Message::resolved);
    visit("Alerts", &Message::alerts);
    visit("Milder", &Message::milder);
    visit("Pages", &Message::pages);
  }
};

struct Ledger {
  static constexpr model::RecordPlace kPlace{.prefix = kLedgerRecords};
  std::vector<Alert> open;  // without their texts
  std::vector<Message> outbox;
  std::string error;           // of the last attempt to post a message that still waits
  std::uint64_t dropped = 0;   // messages that the receiver has refused for good
  std::string refusal = {};    // why it refused the last of them; cleared a while after it accepts one again
  std::uint64_t revision = 0;  // counts the changes
  std::string outage = {};     // the id of the last one that was dealt with
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Open", &Ledger::open);
    visit("Outbox", &Ledger::outbox);
    visit("Error", &Ledger::error);
    visit("Dropped", &Ledger::dropped);
    visit("Refusal", &Ledger::refusal);
    visit("Revision", &Ledger::revision);
    visit("Outage", &Ledger::outage, kLevel6, kOmittedIfUnused);
  }
};

// Problems that match a silence are not announced before `until`.
struct Silence {
  static constexpr model::RecordPlace kPlace{.prefix = kSilenceRecords};
  std::string id;
  std::string name = "*";  // a pattern
  std::string ns, kind;    // empty: any
  Timestamp until;
  std::string comment;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &Silence::id);
    visit("Name", &Silence::name);
    visit("Namespace", &Silence::ns);
    visit("Kind", &Silence::kind);
    visit("Until", &Silence::until);
    visit("Comment", &Silence::comment);
  }
  bool covers(const Alert& problem, WallTime now) const;
};

// Null if there is none. It lives as long as `view`.
const Ledger* stored_ledger(const model::StateView& view, const std::string& rule);
std::vector<Silence> stored_silences(const model::StateView& view);

// The answer of /v1/alerts.
struct AlertsStatus {
  struct Rule {
    std::string name;
    AlertFormat format = AlertFormat::json;
    std::uint64_t queued = 0;
    std::string error;
    std::vector<Alert> open;
    std::uint64_t dropped = 0;
    bool stored = false;      // by the cluster; else it is a block of this server
    std::string target = {};  // the webhook's host, or the recipients
    bool heartbeat = false;
    std::string heartbeat_error = {};
    template <class Visit>
    static void fields(Visit&& visit) {
      visit("Name", &Rule::name);
      visit("Format", &Rule::format);
      visit("Queued", &Rule::queued);
      visit("Error", &Rule::error);
      visit("Open", &Rule::open);
      visit("Dropped", &Rule::dropped);
      visit("Stored", &Rule::stored);
      visit("Target", &Rule::target);
      visit("Heartbeat", &Rule::heartbeat);
      visit("HeartbeatError", &Rule::heartbeat_error);
    }
  };
  std::vector<Rule> rules;
  std::vector<Silence> silences;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Rules", &AlertsStatus::rules);
    visit("Silences", &AlertsStatus::silences);
  }
};

}  // namespace core::health
