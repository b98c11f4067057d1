// SPDX-License-Identifier: MPL-2.0
// What the feature `maintenance` adds to a server.
#include "core/features/maintenance/server/commands.h"
#include "core/features/maintenance/server/conductor.h"
#include "core/server/feature_rows.h"

namespace core::server {
namespace {

constexpr CommandRow kMaintenanceCommands[] = {
    command_row<StartMaintenance>(), command_row<CancelMaintenance>(), command_row<ReportServerMachine>(),
    command_row<ReportClientMachine>()};
constexpr RpcRequest kMaintenanceRequests[] = {request_row<FetchMaintenanceOrder>(),
                                               request_row<FetchProgramPiece>()};

Command cancel_campaign(const procedures::Procedure& procedure) { return CancelMaintenance{procedure.id}; }

constexpr ProcedureSteps kMaintenanceProcedures[] = {
    {procedures::Kind::upgrade, maintenance::next_in_upgrade, cancel_campaign},
    {procedures::Kind::reboot, maintenance::next_in_reboot, cancel_campaign}};

// A snapshot must not begin a reboot again, nor bring back a permission.
void keep_maintenance(const model::StateView& replaced, const model::StateView& restored,
                      RecordChanges& out) {
  constexpr model::RecordPlace kAll{.prefix = "maintenance/"};
  restored.each_record_in(kAll, [&](const model::RecordPtr& record) { out[key(*record)] = nullptr; });
  replaced.each_record_in(kAll, [&](const model::RecordPtr& record) { out[key(*record)] = record; });
}

// An upgrade that has failed or was undone holds it too, until no server is about to return to the old
// program.
void hold_level_in_upgrade(const model::StateView& view, const raft::Configuration& servers,
                           std::optional<FeatureLevel>& ceiling) {
  using maintenance::Phase;
  const auto* campaign = maintenance::campaign_of(view);
  if (campaign == nullptr) return;
  const auto goes_back = [&](const raft::Peer& server) {
    const auto* machine =
        view.get<maintenance::Machine>(maintenance::MachineStatus::machine_id({}, server.id));
    if (machine == nullptr) return false;
    const auto& status = machine->status;
    return status.phase == Phase::prepared || status.phase == Phase::on_trial ||
           (campaign->stage == maintenance::Stage::cancelled && status.procedure == campaign->id &&
            status.has_previous);
  };
  if (campaign->is_reversible() || std::ranges::any_of(servers.peers, goes_back)) ceiling = campaign->level;
}

}  // namespace

extern const FeatureTable kMaintenanceTable{.commands = kMaintenanceCommands,
                                            .requests = kMaintenanceRequests,
                                            .procedures = kMaintenanceProcedures,
                                            .outlast_restore = keep_maintenance,
                                            .hold_level = hold_level_in_upgrade};

}  // namespace core::server
