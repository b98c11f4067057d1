// SPDX-License-Identifier: MPL-2.0
// How the leader looks after the set of servers, as operators set it at run time. Until they do, each leader
// follows its own configuration.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>

#include "core/model/record.h"

namespace core::server {

struct AutopilotSettings {
  static constexpr model::RecordKind kKind = model::RecordKind::autopilot;
  bool cleanup_dead_servers = true;
  Duration last_contact_threshold = std::chrono::milliseconds(200);
  std::uint64_t max_trailing_logs = 250;
  std::uint64_t min_quorum = 0;  // autopilot never leaves fewer voters
  Duration stabilization_time = std::chrono::seconds(10);
  // Settings of Nomad Enterprise. Upgrades never migrate servers here, so the second may be true.
  bool redundancy_zones = false, no_upgrade_migration = false, custom_upgrades = false;
  std::string hash = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("CleanupDeadServers", &AutopilotSettings::cleanup_dead_servers);
    visit("LastContactThreshold", &AutopilotSettings::last_contact_threshold);
    visit("MaxTrailingLogs", &AutopilotSettings::max_trailing_logs);
    visit("MinQuorum", &AutopilotSettings::min_quorum);
    visit("ServerStabilizationTime", &AutopilotSettings::stabilization_time);
    visit("EnableRedundancyZones", &AutopilotSettings::redundancy_zones);
    visit("DisableUpgradeMigration", &AutopilotSettings::no_upgrade_migration);
    visit("EnableCustomUpgrades", &AutopilotSettings::custom_upgrades);
    visit("Hash", &AutopilotSettings::hash);
  }
  std::string_view record_name() const { return "autopilot"; }
};
inline const model::RecordKey kAutopilotRecord{model::RecordKind::autopilot, "autopilot"};

// Errc::invalid names the member that is wrong, or has no effect here.
Status check(const AutopilotSettings& settings);

}  // namespace core::server
