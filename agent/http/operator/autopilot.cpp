// SPDX-License-Identifier: MPL-2.0
// /v1/operator/autopilot: how the leader looks after the set of servers, and how they do.
#include <functional>
#include <utility>

#include "agent/http/request_body.h"
#include "agent/http/routes.h"
#include "core/base/fields.h"
#include "core/base/json_members.h"
#include "core/server/cluster/autopilot_settings.h"

namespace agent::http {
namespace {

using core::server::AutopilotReport;

// Every server has the settings, but only the leader watches the servers' health.
enum class Answerer { any_if_stale, leader };

// A leader that was just elected cannot report yet: leader() waits for it.
void ask_autopilot(const Call& call, Answerer who, std::function<void(const AutopilotReport&)> then) {
  if (!call.api().self.autopilot)
    return call.fail(501, "Invalid method: this agent is not a server; send the request to a server");
  const auto allowed = bool_parameter(call.request(), "stale", call.request().query.has("stale"));
  if (!allowed.ok()) return call.fail(400, allowed.error().detail);
  const bool stale = *allowed && who == Answerer::any_if_stale;
  call.gateway().leader(
      stale, [call, stale, then = std::move(then)](const core::Result<std::string>& leader) {
        if (!leader.ok()) return call.fail(leader.error());
        call.api().self.autopilot(stale, [call, then](core::Result<AutopilotReport> report) {
          report.ok() ? then(*report) : call.fail(report.error());
        });
      });
}

// Nomad writes these durations as text, and no others.
void answer_with_settings(const Call& call, const AutopilotReport& report) {
  const auto& settings = report.settings;
  core::json::Writer w;
  core::JsonMembers(w)
      .add("CleanupDeadServers", settings.cleanup_dead_servers)
      .add("LastContactThreshold", core::format_duration(settings.last_contact_threshold))
      .add("MaxTrailingLogs", settings.max_trailing_logs)
      .add("MinQuorum", settings.min_quorum)
      .add("ServerStabilizationTime", core::format_duration(settings.stabilization_time))
      .add("EnableRedundancyZones", settings.redundancy_zones)
      .add("DisableUpgradeMigration", settings.no_upgrade_migration)
      .add("EnableCustomUpgrades", settings.custom_upgrades)
      .add("CreateIndex", report.create_index)
      .add("ModifyIndex", report.modify_index);
  call.ok(w.take());
}

core::Result<AutopilotReport> settings_in(const core::server::QueryAnswer& stored) {
  if (!stored.json)
    return core::Error{
        core::Errc::not_found,
        "no autopilot configuration was stored at that time: the leader used its configuration file"};
  TRY(auto out, core::from_json<AutopilotReport>(*stored.json));  // the indexes
  TRY(out.settings, core::from_json<core::server::AutopilotSettings>(*stored.json));
  return out;
}

void settings_of_the_past(const Call& call) {
  auto query =
      call.query(cs::GetRecord{core::server::kAutopilotRecord.kind, core::server::kAutopilotRecord.name});
  if (!query.ok()) return call.fail(query.error());
  call.gateway().query(std::move(*query), [call](const core::Result<core::server::QueryAnswer>& stored) {
    const auto report = stored.ok() ? settings_in(*stored) : stored.error();
    report.ok() ? answer_with_settings(call, *report) : call.fail(report.error());
  });
}

}  // namespace

void autopilot_configuration(const Call& call) {
  if (call.request().query.has("at")) return settings_of_the_past(call);
  ask_autopilot(call, Answerer::any_if_stale,
                [call](const AutopilotReport& report) { answer_with_settings(call, report); });
}

core::Status set_autopilot_configuration(const Call& call) {
  auto settings = body_as<core::server::AutopilotSettings>(call);
  if (!settings.ok()) return core::within("Error parsing autopilot config", settings.error());
  TRY(const auto index, cas_parameter(call.request()));
  core::model::RecordsChanged change;
  if (index) change.only_if.push_back({core::server::kAutopilotRecord, *index});
  change.records.push_back(core::model::to_record(std::move(*settings)));
  call.submit(core::server::ChangeRecords{std::move(change)},
              [call](const core::Result<core::server::Answer>& answer) {
                if (answer.ok()) return call.ok("true", answer->index);
                if (answer.error().code == core::Errc::conflict) return call.ok("false");
                call.fail(answer.error());
              });
  return core::ok_status();
}

void autopilot_health(const Call& call) {
  ask_autopilot(call, Answerer::leader, [call](const AutopilotReport& report) {
    auto response = Response::json(core::to_json(report.health));
    if (!report.health.healthy) response.status = 429;  // as in Nomad, for monitors that read no further
    call.send(std::move(response));
  });
}

}  // namespace agent::http
