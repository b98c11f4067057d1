// SPDX-License-Identifier: MPL-2.0
// /v1/operator/autopilot: how the leader looks after the set of servers, and how they do.
#include <functional>
#include <utility>

#include "agent/http/request_body.h"
#include "agent/http/routes.h"
#include "core/base/fields.h"
#include "core/server/autopilot_settings.h"

namespace agent::http {
namespace {

using core::server::AutopilotReport;

// A leader that was just elected cannot report yet: leader() waits for it.
void ask_autopilot(const Call& call, std::function<void(const AutopilotReport&)> then) {
  if (!call.api().self.autopilot) return call.fail(501, "Invalid method");
  const auto stale = bool_parameter(call.request(), "stale", call.request().query.has("stale"));
  if (!stale.ok()) return call.fail(400, stale.error().detail);
  call.gateway().leader(
      *stale, [call, stale = *stale, then = std::move(then)](const core::Result<std::string>& leader) {
        if (!leader.ok()) return call.fail(leader.error());
        call.api().self.autopilot(stale, [call, then](core::Result<AutopilotReport> report) {
          report.ok() ? then(*report) : call.fail(report.error());
        });
      });
}

}  // namespace

// Nomad writes these durations as text, and no others.
void autopilot_configuration(const Call& call) {
  ask_autopilot(call, [call](const AutopilotReport& report) {
    const auto& settings = report.settings;
    core::json::Writer w;
    const auto member = [&w](const char* name, const auto& value) {
      w.key(name);
      core::encode(w, value);
    };
    w.begin_object();
    member("CleanupDeadServers", settings.cleanup_dead_servers);
    member("LastContactThreshold", core::format_duration(settings.last_contact_threshold));
    member("MaxTrailingLogs", settings.max_trailing_logs);
    member("MinQuorum", settings.min_quorum);
    member("ServerStabilizationTime", core::format_duration(settings.stabilization_time));
    member("EnableRedundancyZones", settings.redundancy_zones);
    member("DisableUpgradeMigration", settings.no_upgrade_migration);
    member("EnableCustomUpgrades", settings.custom_upgrades);
    member("CreateIndex", report.create_index);
    member("ModifyIndex", report.modify_index);
    w.end_object();
    call.ok(w.take());
  });
}

void set_autopilot_configuration(const Call& call) {
  auto settings = body_as<core::server::AutopilotSettings>(call);
  if (!settings.ok()) return call.fail(core::within("Error parsing autopilot config", settings.error()));
  const auto index = cas_parameter(call.request());
  if (!index.ok()) return call.fail(index.error());
  core::model::RecordsChanged change;
  if (*index) change.only_if.push_back({core::server::kAutopilotRecord, **index});
  change.records.push_back(core::model::to_record(std::move(*settings)));
  call.submit(core::server::ChangeRecords{std::move(change)},
              [call](const core::Result<core::server::Answer>& answer) {
                if (answer.ok()) return call.ok("true", answer->index);
                if (answer.error().code == core::Errc::conflict) return call.ok("false");
                call.fail(answer.error());
              });
}

void autopilot_health(const Call& call) {
  ask_autopilot(call, [call](const AutopilotReport& report) {
    auto response = Response::json(core::to_json(report.health));
    if (!report.health.healthy) response.status = 429;  // as in Nomad, for monitors that read no further
    call.send(std::move(response));
  });
}

}  // namespace agent::http
