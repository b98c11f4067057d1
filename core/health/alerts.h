// SPDX-License-Identifier: MPL-2.0
// Decides when an alert begins and ends. Announced alerts and unposted messages form a ledger in the
// replicated state: a message is posted only after it is stored and removed only after the receiver accepted
// it. So a new leader loses none, and one that it repeats has the same id.
#pragma once

#include <functional>
#include <map>

#include "core/base/rng.h"
#include "core/base/text/keyword.h"
#include "core/model/record.h"

namespace core::health {

// Names of records of the kind `cluster`, followed by the rule's name and the silence's id.
inline constexpr std::string_view kLedgerRecords = "alert/", kSilenceRecords = "silence/";

enum class AlertKind : std::uint8_t { job, node, server, backup, certificate };
constexpr std::array<std::string_view, 5> words(AlertKind) {
  return {"job", "node", "server", "backup", "certificate"};
}

enum class AlertFormat : std::uint8_t { json, slack, ntfy, alertmanager };
constexpr std::array<std::string_view, 4> words(AlertFormat) {
  return {"json", "slack", "ntfy", "alertmanager"};
}

// A problem that needs attention. It is an alert once it has an id.
struct Alert {
  std::string id = {};
  AlertKind kind = AlertKind::job;
  std::string ns = {}, name = {};
  std::string summary = {};  // one line
  std::string text = {};     // the causes
  Timestamp since = {}, until = {};
  bool follows_node = false;  // a job that has lost a node: it is announced with that node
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
  }
};

struct Message {
  std::string id;
  bool resolved = false;
  std::vector<Alert> alerts;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &Message::id);
    visit("Resolved", &Message::resolved);
    visit("Alerts", &Message::alerts);
  }
};

struct Ledger {
  std::vector<Alert> open;  // without their texts
  std::vector<Message> outbox;
  std::string error;  // of the last attempt to post
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Open", &Ledger::open);
    visit("Outbox", &Ledger::outbox);
    visit("Error", &Ledger::error);
  }
};

// Problems that match a silence are not announced before `until`.
struct Silence {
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

// The answer of /v1/alerts.
struct AlertsStatus {
  struct Rule {
    std::string name;
    AlertFormat format = AlertFormat::json;
    std::uint64_t queued = 0;
    std::string error;
    std::vector<Alert> open;
    template <class Visit>
    static void fields(Visit&& visit) {
      visit("Name", &Rule::name);
      visit("Format", &Rule::format);
      visit("Queued", &Rule::queued);
      visit("Error", &Rule::error);
      visit("Open", &Rule::open);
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

// The state machine of one `alert` block.
class Alerter {
 public:
  struct Rule {
    std::vector<std::string> namespaces = {};  // patterns, for jobs; empty: all
    std::vector<AlertKind> kinds = {};         // empty: all
    Duration hold{};                           // a problem is announced when it has lasted this long
    // Nodes that fail together are found out one by one, over this time. They are announced together.
    Duration gather{};
  };
  struct Facts {
    const std::vector<Alert>& problems;
    const std::vector<Silence>& silences;
    std::function<std::string(const Alert&)> describe;  // returns the text of an alert
    Instant now;
    WallTime wall;
  };

  explicit Alerter(Rule rule) : rule_(std::move(rule)) {}

  // Call about once a second, with the stored ledger. Returns the one to store, if it differs.
  std::optional<Ledger> step(const Ledger& stored, const Facts& facts, Rng& rng);

 private:
  using Key = std::tuple<AlertKind, std::string, std::string>;
  struct Seen {
    Instant first, last;
  };
  bool wants(const Alert& problem) const;
  std::vector<Alert> begun(const std::vector<const Alert*>& pending, Instant now) const;
  std::vector<Alert> take_ended(std::vector<Alert>& open, Instant now);

  Rule rule_;
  std::map<Key, Seen> seen_;
  std::map<Key, Instant> gone_;  // for open alerts: since when the problem has been absent
};

}  // namespace core::health
