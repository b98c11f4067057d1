// SPDX-License-Identifier: MPL-2.0
// What the feature `alerts` adds to cli.
#include "cli/cluster/requests.h"
#include "cli/feature.h"
#include "core/features/alerts/alerts.h"
#include "core/server/cluster/readiness.h"

namespace cli {

Commands alert_commands();
Commands receiver_commands();

namespace {

constexpr CommandList kAlertsCommands[] = {alert_commands, receiver_commands};
constexpr HelpGroup kAlertsGroups[] = {
    {"alert", "Adds receivers of alerts, tests them, and silences alerts", HelpSection::watching}};

core::Status count_alert_rules(const Api& api, core::server::ReadinessFacts& facts) {
  TRY(const auto alerts, enroll::decoded<core::health::AlertsStatus>(api.get("/v1/alerts")));
  const auto gets_messages = [](const auto& rule) {
    return rule.format != core::health::AlertFormat::heartbeat;
  };
  facts.alert_rules = static_cast<std::size_t>(std::ranges::count_if(alerts.rules, gets_messages));
  return core::ok_status();
}
constexpr ReadinessProbe kAlertsProbes[] = {{"alerts", "the alerts", count_alert_rules}};

}  // namespace

extern const Feature kAlertsFeature{
    .name = "alerts",
    .commands = kAlertsCommands,
    .help_groups = kAlertsGroups,
    .readiness_probes = kAlertsProbes,
};

}  // namespace cli
