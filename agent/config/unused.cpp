// SPDX-License-Identifier: MPL-2.0
// Settings that are accepted, so that configurations load, but have no effect here; each with the reason.
// Settings that promise protection do not belong here.
#include <algorithm>
#include <utility>

#include "agent/config/audit.h"
#include "agent/config/config.h"
#include "agent/config/drivers/drivers.h"
#include "net/http/client/client.h"

namespace agent::config {
namespace {

struct Unused {
  const char* name;
  bool (*given)(const Config& layer);
  const char* why;
};

bool is_given(const std::string& value) { return !value.empty(); }
bool is_given(const TextMap& value) { return !value.empty(); }
bool is_given(const core::json::Raw& value) { return !value.text.empty(); }
bool is_given(bool value) { return value; }
bool is_given(std::int64_t value) { return value != 0; }
bool is_given(core::Duration value) { return value.count() != 0; }
template <class T>
bool is_given(const std::optional<T>& value) {
  return value.has_value();
}
template <class T>
bool is_given(const std::vector<T>& value) {
  return !value.empty();
}

constexpr const char* kAclAtOnce = "tokens, roles and policies are not cached for a fixed time";

constexpr const char* kNoPlugins = "this release loads no plugins";
constexpr const char* kTemplatesStay = "templates read and write in the directories of their tasks only";
constexpr const char* kNoUpgrades = "this release has no upgrade migrations";
constexpr const char* kNoZones = "this release has no redundancy zones or non-voting servers";

// clang-format off
#define UNUSED(name, member, why) {name, [](const Config& c) { return is_given(c.member); }, why}
constexpr Unused kUnused[] = {
    UNUSED("plugin_dir", plugin_dir, kNoPlugins),
    UNUSED("sentinel", sentinel, "this release has no Sentinel policies"),
    UNUSED("acl.token_ttl", acl.token_ttl, kAclAtOnce),
    UNUSED("acl.policy_ttl", acl.policy_ttl, kAclAtOnce),
    UNUSED("autopilot.enable_redundancy_zones", autopilot.enable_redundancy_zones, kNoZones),
    UNUSED("autopilot.disable_upgrade_migration", autopilot.disable_upgrade_migration, kNoUpgrades),
    UNUSED("autopilot.enable_custom_upgrades", autopilot.enable_custom_upgrades, kNoUpgrades),
    {"client.cgroup_parent", [](const Config& c) { return is_given(c.client.cgroup_parent) && c.client.cgroup_parent != "/nomad"; },
     "tasks have their control groups below /nomad"},
    UNUSED("client.client_min_port", client.client_min_port, kNoPlugins),
    UNUSED("client.client_max_port", client.client_max_port, kNoPlugins),
    {"client.no_host_uuid", [](const Config& c) { return c.client.no_host_uuid == false; }, "the node's id is random, and kept in state_dir"},
    UNUSED("client.template.disable_file_sandbox", client.templates.disable_file_sandbox, kTemplatesStay),
    UNUSED("consul.allow_unauthenticated", consul.allow_unauthenticated, "this release does not use Consul tokens from jobs"),
    UNUSED("consul.share_ssl", consul.share_ssl, "tasks are not given the certificates for Consul"),
    UNUSED("server.csi_plugin_gc_threshold", server.csi_plugin_gc_threshold, "a CSI plugin is listed as long as a node runs it"),
    UNUSED("server.license_path", server.license_path, "no licence is needed"),
    UNUSED("server.non_voting_server", server.non_voting_server, kNoZones),
    UNUSED("server.redundancy_zone", server.redundancy_zone, kNoZones),
    UNUSED("server.upgrade_version", server.upgrade_version, kNoUpgrades),
    {"server.raft_protocol", [](const Config& c) { return is_given(c.server.raft_protocol) && c.server.raft_protocol != 3; },
     "the servers use their own Raft implementation"},
    UNUSED("server.search.limit_query", server.search.limit_query, "a search always covers all objects"),
    UNUSED("telemetry.circonus_*", telemetry.circonus, "nothing is sent to Circonus"),
    UNUSED("telemetry.datadog_address", telemetry.datadog_address, "use telemetry.statsd_address, which a Datadog agent reads too"),
    UNUSED("telemetry.datadog_tags", telemetry.datadog_tags, "no tags are sent"),
    {"vault.allow_unauthenticated = false", [](const Config& c) { return c.vault.allow_unauthenticated == false; },
     "this release does not use Vault tokens from jobs: whoever may register a job may use the policies that it names"},
};
#undef UNUSED
// clang-format on

}  // namespace

Texts without_effect(const Config& layer) {
  std::vector<std::pair<std::string_view, std::string>> by_reason;  // in the table's order
  for (const auto& unused : kUnused) {
    if (!unused.given(layer)) continue;
    auto it = std::find_if(by_reason.begin(), by_reason.end(),
                           [&](const auto& known) { return known.first == unused.why; });
    if (it == by_reason.end())
      by_reason.emplace_back(unused.why, unused.name);
    else
      it->second += ", " + std::string(unused.name);
  }
  Texts out;
  for (const auto& [why, names] : by_reason)
    out.push_back(names + (names.find(", ") == names.npos ? " has" : " have") +
                  " no effect: " + std::string(why));
  if (const auto audit = audit_of(layer); audit.ok())
    for (const auto& name : audit->unused)
      out.push_back(name + " has no effect: the audit log is written if audit.file is set");
  for (auto& note : unused_driver_settings(layer)) out.push_back(std::move(note));
  return out;
}

}  // namespace agent::config
