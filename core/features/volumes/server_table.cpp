// SPDX-License-Identifier: MPL-2.0
// What the feature `volumes` adds to a server.
#include <algorithm>

#include "core/features/volumes/backups/problems.h"
#include "core/features/volumes/backups/schedule.h"
#include "core/features/volumes/backups/step.h"
#include "core/features/volumes/backups/volume_backup_api.h"
#include "core/features/volumes/copies/adopter.h"
#include "core/features/volumes/copies/failover.h"
#include "core/features/volumes/copies/problems.h"
#include "core/features/volumes/copies/survey.h"
#include "core/features/volumes/copies/volume_copy_api.h"
#include "core/features/volumes/host_volumes/description.h"
#include "core/features/volumes/host_volumes/host_volume_api.h"
#include "core/features/volumes/host_volumes/losses.h"
#include "core/features/volumes/model/covered_mounts.h"
#include "core/features/volumes/model/lost_volumes.h"
#include "core/features/volumes/model/split_volumes.h"
#include "core/features/volumes/model/standby_blocks.h"
#include "core/features/volumes/moves/advancing.h"
#include "core/features/volumes/moves/volume_move_api.h"
#include "core/features/volumes/snapshots/commands.h"
#include "core/features/volumes/snapshots/deployments.h"
#include "core/features/volumes/standby/failover.h"
#include "core/features/volumes/standby/leases.h"
#include "core/features/volumes/standby/planner.h"
#include "core/features/volumes/standby/problems.h"
#include "core/server/duties/usual.h"
#include "core/server/feature_rows.h"

namespace core::server {
namespace {

constexpr CommandRow kVolumesCommands[] = {
    command_row<RunVolumeBackup>(),  command_row<ReportVolumeBackup>(), command_row<MoveVolume>(),
    command_row<CancelVolumeMove>(), command_row<DrainWithVolumes>(),   command_row<ReportVolumeMove>(),
    command_row<ChangeHostVolume>(), command_row<ReportHostVolume>(),   command_row<ReportCopies>(),
    command_row<AdoptCopy>(),        command_row<UndeleteVolume>(),     command_row<EraseTrash>(),
    command_row<FailOverVolume>(),   command_row<ReportStandby>(),      command_row<ReportInventory>()};
constexpr RpcRequest kVolumeRequests[] = {request_row<FetchOrders>(), request_row<FetchBackupOrders>()};
constexpr Duty kVolumeDuties[] = {FeatureDuty<Adopter>::duty(), FeatureDuty<VolumeFailover>::duty(),
                                  FeatureDuty<StandbyPlanner>::duty(), FeatureDuty<BackupSchedule>::duty(),
                                  FeatureDuty<DeploymentSnapshots>::duty()};

void add_open_volumes(OpenWork& work) {
  using enum model::DynamicHostVolumeState;
  model::each_dynamic_host_volume(work.view, [&](const model::DynamicHostVolume& volume, const auto&) {
    if ((volume.state == pending || volume.state == deleting) && work.is_about_volume(volume.ns, volume.name))
      work.add(
          {"volume", volume.id, volume.ns, "",
           "volume " + volume.name + (volume.state == pending ? " is not ready yet" : " is being deleted")});
  });
}

void find_volume_problems(State& s, ProblemSource::Findings& out) {
  const auto add = [&](std::vector<health::Suspicion> found) {
    std::ranges::move(found, std::back_inserter(out.found));
  };
  auto [found, next] = volume_backup_problems(*s.view, s.wall);
  add(std::move(found));
  out.next = std::min(out.next, next);
  add(copy_problems(*s.view));
  auto of_standbys = standby_problems(*s.view, s.wall);
  // A copy passes its max_age without a change of the state.
  if (!of_standbys.empty()) out.next = std::min<Duration>(out.next, 5s);
  add(std::move(of_standbys));
  add(snapshot_problems(*s.view));
}

constexpr ProblemSource kVolumeProblems[] = {{leader::ProblemTracker::Part::volumes, find_volume_problems}};

Command cancel_move(const procedures::Procedure& move) { return CancelVolumeMove{move.ns, move.subject_id}; }
Command cancel_run(const procedures::Procedure& run) {
  return RunVolumeBackup{BackupOperation::cancel, run.ns, run.subject_id, run.id};
}
Command cancel_failover(const procedures::Procedure& failover) {
  return FailOverVolume{failover.ns, failover.subject_id, failover.id, true};
}

constexpr ProcedureSteps kVolumeProcedures[] = {
    {procedures::Kind::move, next_in_move, cancel_move},
    {procedures::Kind::backup, next_in_run, cancel_run},
    {procedures::Kind::restore, next_in_run, cancel_run},
    {procedures::Kind::failover, next_in_failover, cancel_failover}};

Status check_volume_blocks(const model::JobRegistered& event, const model::StateView& view) {
  TRY(model::check_snapshot_blocks(event.job, view));
  return model::check_standby_blocks(event.job, view);
}

Status warn_of_volume_blocks(model::Job& job, bool /*as_written*/, const model::StateView& view,
                             Answer& answer) {
  for (auto& warning : model::unused_backup_blocks(job, view)) answer.warnings.push_back(std::move(warning));
  for (auto& warning : model::ended_standbys(job, view)) answer.warnings.push_back(std::move(warning));
  for (auto& warning : model::paths_left_out(job, view)) answer.warnings.push_back(std::move(warning));
  return ok_status();
}

std::string advise_move(const model::StateView& view, const model::Job& job, const model::TaskGroup& group) {
  const auto split = health::split_volumes_remedy(view, job, {&group});
  return split.empty() ? "" : "a move; " + split;
}

// A node learns with its allocations that its orders have changed.
void add_order_watches(const model::Change& change, const Topics& watched, std::vector<WatchKey>& out) {
  const auto* record = model::record_in(change);
  if (record == nullptr || !is_watched(watched, Topic::assignment)) return;
  const auto add = [&](const NodeId& node) { out.push_back({Topic::assignment, node.text}); };
  if (const auto* backups = model::contents_of<model::VolumeBackups>(*record))
    std::ranges::for_each(backups->nodes, add);
  if (const auto* copies = model::contents_of<model::NodeCopies>(*record)) add(copies->node);
  if (const auto* deployment = model::contents_of<model::VolumeDeployment>(*record)) add(deployment->node);
  if (record->kind == model::RecordKind::host_volume)
    add(model::volume_or_failed<model::DynamicHostVolume>(*record).node);
  if (const auto* standby = model::contents_of<model::VolumeStandby>(*record)) {
    add(standby->primary);
    add(standby->node);
    std::ranges::for_each(standby->former, add);
  }
  if (const auto* move = model::contents_of<model::VolumeMove>(*record)) {
    add(move->source);
    add(move->target);
  }
}

// Whether volumes wait for this node because an agent was stopped, which is a problem at once.
bool is_down_after_stop(const model::StateView& view, const model::Node& node) {
  bool found = false;
  if (node.away())
    view.each<model::VolumeStandby>([&](const model::VolumeStandby& standby) {
      found |= standby.primary == node.id && !standby.stopped_agent.empty();
    });
  return found;
}

// A host volume may have become ready, or available from a copy.
void follow_volumes(State& s, const model::Change& change) {
  const auto* record = model::record_in(change);
  const auto* changed = change.fact.get_if<model::NodeChanged>();
  const bool of_copies = record != nullptr && concerns_copies(*record);
  if (of_copies) unblock_escaped(s, change.index);
  const bool of_inventory = record != nullptr && model::contents_of<model::NodeInventory>(*record) != nullptr;
  if (of_copies || of_inventory || (changed != nullptr && is_down_after_stop(*s.view, *changed->node)))
    s.duties->problems.look_at(leader::ProblemTracker::Part::volumes, s.now + kChangesGathered);
}

}  // namespace

extern const FeatureTable kVolumesTable{.commands = kVolumesCommands,
                                        .requests = kVolumeRequests,
                                        .duties = kVolumeDuties,
                                        .problems = kVolumeProblems,
                                        .procedures = kVolumeProcedures,
                                        .check_job = check_volume_blocks,
                                        .complete_job = warn_of_volume_blocks,
                                        .warn_of_job = warn_of_dependence,
                                        .complete_drain = move_volumes_of_drain,
                                        .warn_of_ineligible = warn_of_ineligible_standby,
                                        .describe_volume = describe_volume,
                                        .add_arriving = add_moving_allocs,
                                        .add_open_work = add_open_volumes,
                                        .remedy_for_plan = advise_move,
                                        .gives_up_volume = health::is_unwritten_volume,
                                        .takes_over_volume = heir_of_volume,
                                        .add_losses = add_volume_losses,
                                        .add_watch_keys = add_order_watches,
                                        .react = follow_volumes};

}  // namespace core::server
