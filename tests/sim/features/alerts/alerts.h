// SPDX-License-Identifier: MPL-2.0
// The receiver of the servers' alerts (core/features/alerts/alert_duty.h). It is unkind: it is down now and
// then, loses answers, asks for pauses, refuses every message about some objects, and fails on those about
// others.
//
// I26: every problem that outlasts its hold is announced, and so is its end; no message blocks another.
#pragma once

#include <map>
#include <string>

#include "core/features/alerts/alert_duty.h"
#include "tests/sim/cluster.h"
#include "tests/sim/feature.h"

namespace sim {

struct WebhookBody {
  std::string id, status;
  std::vector<core::health::Alert> alerts;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &WebhookBody::id);
    visit("Status", &WebhookBody::status);
    visit("Alerts", &WebhookBody::alerts);
  }
};

class AlertReceiver final : public Participant {
 public:
  // REQUIRES: the servers have not started.
  AlertReceiver(World& world, Ledger& ledger, Cluster& cluster, core::Rng rng);

  // From now on only the messages about those objects fail.
  void calm() override { calm_since_ = world_.now(); }
  // The first violation of I26; empty if there is none.
  std::string check() const override;

 private:
  struct Received {
    core::health::Alert alert;
    core::Instant at;
    bool resolved = false;
    bool durable = false;  // it was stored, so the next leader knows of it
  };
  struct Observed {
    core::health::Problem problem;
    core::Instant since;  // with this severity
  };

  void on_post(Node& node, const core::server::alert::Post& post);
  core::server::alert::Posted receive(const std::string& body, bool durable);
  // Reads the leader's state: the problems, and the messages that it has promised.
  void observe();
  // Whether there has been time enough to deliver what was due at that moment.
  bool is_overdue(core::Instant since) const;

  World& world_;
  Ledger& ledger_;
  Cluster& cluster_;
  core::Rng rng_;
  bool used_ = false;
  std::optional<core::Instant> calm_since_;
  core::Instant down_until_{};
  std::map<std::string, std::string> bodies_;  // by the id of the message
  std::map<std::string, Received> received_;   // by the id of the alert
  std::map<std::pair<std::string, bool>, Received> promised_;
  std::map<std::string, Observed> problems_;
  std::map<std::string, core::Instant> last_seen_;  // of each problem
  std::optional<core::Instant> listed_since_;
};

}  // namespace sim
