// SPDX-License-Identifier: MPL-2.0
// /v1/cluster/maintenance: the plan, the start and the progress of an upgrade or a reboot, and the files for
// it.
#include "agent/config/config.h"
#include "agent/features/maintenance/role.h"
#include "agent/features/maintenance/server/uploads.h"
#include "agent/http/feature_table.h"
#include "agent/http/request_body.h"
#include "agent/http/streams.h"
#include "core/base/limits/maintenance.h"
#include "core/base/text/integer.h"
#include "core/features/maintenance/server/commands.h"
#include "core/features/maintenance/server/plan.h"

namespace agent::http {
namespace {

namespace cm = core::maintenance;

// Without ACLs, whoever reaches the API would be root on all machines.
core::Status check_guarded(const Call& call) {
  if (call.api().enforces_acl()) return core::ok_status();
  return core::Error{core::Errc::denied,
                     "upgrades and reboots need a management token, and this cluster has no access control"};
}

void with_maintenance_plan(const Call& call, const cm::Request& request,
                           const std::function<void(const cm::Plan&)>& then) {
  call.api().self.autopilot(false, [=](const core::Result<cs::AutopilotReport>& report) {
    if (!report.ok()) return call.fail(report.error());
    cm::Servers servers;
    for (const auto& one : report->health.servers)
      servers.push_back({one.id, one.name.substr(0, one.name.rfind('.')), one.voter, one.leader,
                         one.healthy || one.gossip_status == "alive"});
    call.api().gateway.current_state([=](const auto& view) {
      const auto plan = view.ok() ? cm::plan_in_detail(**view, servers, request) : view.error();
      plan.ok() ? then(*plan) : call.fail(plan.error());
    });
  });
}

core::Status plan_maintenance(const Call& call) {
  TRY(check_guarded(call));
  TRY(const auto request, body_as<cm::Request>(call));
  with_maintenance_plan(call, request, [call](const cm::Plan& plan) { call.ok(core::to_json(plan)); });
  return core::ok_status();
}

void read_maintenance(const Call& call) {
  call.api().gateway.current_state([call](const auto& view) {
    if (!view.ok()) return call.fail(view.error());
    const auto* campaign = cm::campaign_of(**view);
    campaign != nullptr ? call.ok(core::to_json(*campaign))
                        : call.fail(404, "there has been no upgrade or reboot");
  });
}

core::Status start_maintenance(const Call& call) {
  TRY(check_guarded(call));
  TRY(const auto request, body_as<cm::Request>(call));
  with_maintenance_plan(call, request, [call, request](const cm::Plan& plan) {
    if (!plan.refusal.empty()) return call.fail({core::Errc::conflict, plan.refusal});
    call.submit(cs::StartMaintenance{request}, [call](const core::Result<cs::Answer>& answer) {
      answer.ok() ? read_maintenance(call) : call.fail(answer.error());
    });
  });
  return core::ok_status();
}

core::Status upload_program(const Call& call) {
  TRY(check_guarded(call));
  const auto& query = call.request().query;
  if (const auto server = query.get("server_id"); server && *server != call.api().self.server_id)
    return call.pass_to(std::string(*server)), core::ok_status();
  const auto offset = core::parse_integer<std::uint64_t>(query.get("offset").value_or("0"));
  const auto total = core::parse_integer<std::uint64_t>(query.get("bytes").value_or(""));
  if (!cm::is_program_digest(call.id()))
    return core::invalid("the path must end with the file's SHA-256 digest in hex");
  if (!offset || !total || *total > core::limits::kProgramBytesMax || *offset > *total ||
      *offset + call.request().body.size() > *total)
    return core::invalid(
        "`bytes` must be the size of the file, at most 1 GiB, and `offset` the place of this piece in it");
  const auto& role = call.api().agent_roles->get<maintenance::MaintenanceRole>();
  if (!role.is_allowed()) return core::Error{core::Errc::conflict, "this server has not allowed maintenance"};
  const server::Uploads uploads(role.config().server.data_dir);
  return call.api().streams.worker.submit(
      [uploads, offset, total, digest = call.id(), bytes = call.request().body] {
        return uploads.append(digest, *offset, *total, bytes);
      },
      [call](const core::Result<std::uint64_t>& stored) {
        stored.ok() ? call.ok(R"({"Bytes":)" + std::to_string(*stored) + "}") : call.fail(stored.error());
      });
}

constexpr Route kMaintenanceRoutes[] = {
    {"/v1/cluster/maintenance", kGet, Right::operator_read, read_maintenance, "", For::server},
    {"/v1/cluster/maintenance", kWrite, Right::management, start_maintenance, "", For::server},
    {"/v1/cluster/maintenance/plan", kWrite, Right::management, plan_maintenance, "", For::server},
    {"/v1/cluster/program/:digest", kWrite, Right::management, upload_program, "bytes offset server_id",
     For::server},
};

}  // namespace

extern const FeatureTable kMaintenanceHttpTable{.routes = kMaintenanceRoutes};

}  // namespace agent::http
