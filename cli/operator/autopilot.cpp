// SPDX-License-Identifier: MPL-2.0
// How the leader looks after the set of servers, and how they do.
#include <cstdint>
#include <string>
#include <utility>

#include "cli/call.h"
#include "cli/command.h"
#include "cli/commands.h"
#include "core/server/cluster/peer_api.h"

namespace cli {
namespace {

constexpr std::string_view kAutopilotPath = "/v1/operator/autopilot/configuration";

struct AutopilotConfig {
  bool cleanup = true, zones = false, no_migration = false, custom_upgrades = false;
  std::string last_contact, stabilization;
  std::uint64_t trailing_logs = 0, min_quorum = 0;
  core::Index modify_index;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("CleanupDeadServers", &AutopilotConfig::cleanup);
    visit("LastContactThreshold", &AutopilotConfig::last_contact);
    visit("MaxTrailingLogs", &AutopilotConfig::trailing_logs);
    visit("MinQuorum", &AutopilotConfig::min_quorum);
    visit("ServerStabilizationTime", &AutopilotConfig::stabilization);
    visit("EnableRedundancyZones", &AutopilotConfig::zones);
    visit("DisableUpgradeMigration", &AutopilotConfig::no_migration);
    visit("EnableCustomUpgrades", &AutopilotConfig::custom_upgrades);
    visit("ModifyIndex", &AutopilotConfig::modify_index);
  }
};

core::Result<int> show_autopilot(Call& call) {
  constexpr auto kFailing = "Error querying Autopilot configuration";
  Api::Parameters parameters;
  if (call.has("stale")) parameters.emplace_back("stale", "true");
  TRY(const auto reply, call.get(kFailing, kAutopilotPath, std::move(parameters)));
  if (call.as_data()) return call.show_data(reply.body.root());
  TRY(const auto config, call.shown<AutopilotConfig>(kFailing, reply.body.root()));
  const auto line = [&call](const char* name, const std::string& value) {
    call.out(std::string(name) + " = " + value);
  };
  const auto word = [](bool value) { return std::string(value ? "true" : "false"); };
  line("CleanupDeadServers", word(config.cleanup));
  line("LastContactThreshold", config.last_contact);
  line("MaxTrailingLogs", std::to_string(config.trailing_logs));
  line("MinQuorum", std::to_string(config.min_quorum));
  line("ServerStabilizationTime", config.stabilization);
  line("EnableRedundancyZones", word(config.zones));
  line("DisableUpgradeMigration", word(config.no_migration));
  line("EnableCustomUpgrades", word(config.custom_upgrades));
  return 0;
}

core::Result<std::uint64_t> count_in(const Call& call, std::string_view flag, std::uint64_t otherwise) {
  const auto value = call.number(flag, static_cast<std::int64_t>(otherwise));
  if (value < 0) return call.misused("-" + std::string(flag) + " must not be negative");
  return static_cast<std::uint64_t>(value);
}

// Changes what the flags name, unless somebody else changed the settings meanwhile.
core::Result<int> set_autopilot(Call& call) {
  TRY(auto config, call.read<AutopilotConfig>("Error querying Autopilot configuration", kAutopilotPath));
  for (const auto& [flag, member] : {std::pair{"cleanup-dead-servers", &AutopilotConfig::cleanup},
                                     std::pair{"enable-redundancy-zones", &AutopilotConfig::zones},
                                     std::pair{"disable-upgrade-migration", &AutopilotConfig::no_migration},
                                     std::pair{"enable-custom-upgrades", &AutopilotConfig::custom_upgrades}})
    if (call.given(flag)) config.*member = call.has(flag);
  if (call.has("last-contact-threshold")) config.last_contact = call.text("last-contact-threshold");
  if (call.has("server-stabilization-time")) config.stabilization = call.text("server-stabilization-time");
  TRY(config.trailing_logs, count_in(call, "max-trailing-logs", config.trailing_logs));
  TRY(config.min_quorum, count_in(call, "min-quorum", config.min_quorum));
  TRY(const auto reply, call.put("Error setting Autopilot configuration", kAutopilotPath,
                                 core::to_json(config), {{"cas", core::to_string(config.modify_index)}}));
  if (reply.body.root().boolean()) return call.out("Configuration updated!"), 0;
  return core::Error{core::Errc::conflict, "Configuration could not be atomically updated, please try again"};
}

// An unhealthy cluster is answered with the status 429, and the same content.
core::Result<int> show_health(Call& call) {
  constexpr auto kFailing = "Error querying Autopilot health";
  TRY(const auto answer, call.api.raw(net::http::Method::get, "/v1/operator/autopilot/health", "", {}));
  if (answer.status != 200 && answer.status != 429)
    return core::Error{core::Errc::unavailable, std::string(kFailing) + ": Unexpected response code: " +
                                                    std::to_string(answer.status) + " (" +
                                                    answer.body.text() + ")"};
  TRY(const auto body, core::json::parse(answer.body.text()));
  if (call.as_data()) return call.show_data(body.root());
  TRY(const auto health, call.shown<core::server::ClusterHealth>(kFailing, body.root()));
  const auto word = [](bool value) { return value ? "true" : "false"; };
  call.out(call.key_values({{"Healthy", word(health.healthy)},
                            {"FailureTolerance", std::to_string(health.failure_tolerance)}}) +
           "\n");
  std::vector<Row> rows{{"ID", "Name", "Address", "SerfStatus", "Version", "Leader", "Voter", "Healthy",
                         "LastContact", "LastTerm", "LastIndex", "StableSince"}};
  for (const auto& server : health.servers)
    rows.push_back({call.id(server.id.text), server.name, server.address, server.gossip_status,
                    server.version, word(server.leader), word(server.voter), word(server.healthy),
                    server.last_contact, core::to_string(server.last_term),
                    core::to_string(server.last_index), absolute_time(server.stable_since.at)});
  call.out(call.table(std::move(rows), {"LastTerm", "SerfStatus", "Version", "StableSince", "LastIndex"}));
  return 0;
}

}  // namespace

Commands operator_autopilot_commands() {
  return {
      {{"operator autopilot get-config",
        "Shows the settings of autopilot",
        {},
        {flag("stale", "Answer even without a leader."), kJson, kTemplate}},
       show_autopilot},
      {{"operator autopilot health",
        "Shows the health of the servers",
        {},
        {kVerbose, kJson, kTemplate},
        "Shows the health of the servers, and how many of them may fail."},
       show_health},
      {{"operator autopilot set-config",
        "Changes the settings of autopilot",
        {},
        {flag("cleanup-dead-servers", "Remove dead servers automatically; =false keeps them."),
         option("last-contact-threshold", "duration",
                "The longest time without contact to the leader for a healthy server."),
         number("max-trailing-logs",
                "The maximum number of log entries that a healthy server may lag behind."),
         number("min-quorum", "The minimum number of voters that autopilot leaves when it removes servers."),
         option("server-stabilization-time", "duration",
                "How long a server must be healthy before it votes, or failed before it is removed."),
         flag("enable-redundancy-zones", "Not supported: this release has no redundancy zones."),
         flag("disable-upgrade-migration", "Always true: upgrades never migrate servers."),
         flag("enable-custom-upgrades", "Not supported: upgrades never migrate servers."),
         unused("redundancy-zone-tag", "tag", "this release has no redundancy zones"),
         unused("upgrade-version-tag", "tag", "upgrades never migrate servers")},
        "Changes the autopilot settings of the whole cluster. The stored settings override the autopilot "
        "block of "
        "a server's configuration."},
       set_autopilot}};
}

}  // namespace cli
