// SPDX-License-Identifier: MPL-2.0
#include "core/features/volumes/procedures.h"

#include "core/features/volumes/model/standby.h"
#include "core/procedures/feature_table.h"

namespace core::procedures {
namespace {

constexpr Stage kMoveStages[] = {
    {"copying", "Copying while the jobs run", "stopping undoing", 24h, kCancelable},
    {"stopping", "Stopping the allocations that use the volume", "finishing undoing", 10min, kCancelable},
    {"finishing", "Copying the rest, and verifying the copy", "starting undoing", 1h, kCancelable},
    {"starting", "Starting the jobs on the target", "cleaning done", 5min},
    {"cleaning", "Removing the source", "done", 15min},
    {"undoing", "Removing the copy from the target", "undone", 15min},
    {"undone", "Undone"},
    kDone};
constexpr Stage kBackupStages[] = {
    {"listing", "Reading the repository", "done failed", 30min, kCancelable},
    {"saving", "Saving", "keeping failed", 24h, kCancelable},
    {"keeping", "Marking the backup as complete", "tidying done failed", 30min, kCancelable},
    {"tidying", "Removing old backups", "done", 6h, kCancelable},
    kDone,
    kFailed};
constexpr Stage kRestoreStages[] = {
    {"listing", "Reading the repository", "fetching failed", 30min, kCancelable},
    {"fetching", "Fetching the backup", "stopping feeding done failed", 24h, kCancelable},
    {"stopping", "Stopping the allocations that use the volume", "switching failed", 10min, kCancelable},
    {"switching", "Switching to the restored data", "placing done failed", 1h},
    {"placing", "Offering the volume on its new node", "feeding done failed", 5min},
    {"feeding", "Running restore_command", "done failed", 24h, kCancelable},
    kDone,
    kFailed};
constexpr Stage kFailoverStages[] = {
    {"fencing", "Waiting until the old tasks have lost the servers' lease", "promoting failed", 5min,
     kCancelable},
    {"promoting", "Waiting until they have lost the standby's lease", "switching failed", 5min, kCancelable},
    {"switching", "Switching to the standby's copy", "done failed", 5min},
    kDone,
    kFailed};

Procedure about_backups(const model::VolumeBackups& all, const std::string& run, bool restores,
                        const std::string& backup) {
  const auto volume = "volume " + quoted(all.name);
  return {.id = run,
          .kind = restores ? Kind::restore : Kind::backup,
          .ns = all.ns,
          .subject = all.name,
          .subject_id = all.volume,
          .title = restores ? "restore of " + volume +
                                  (backup.empty() ? "" : " from backup " + backup.substr(0, 8))
                            : "backup of " + volume};
}

// A backup has no lock: it gives way to every other procedure.
Procedure of_run(const model::VolumeBackups& all) {
  const auto& run = *all.run;
  auto out = about_backups(all, run.id, run.restores(), run.backup.id);
  if (!run.restores() && run.stage == model::BackupStage::listing)
    out.title = "listing of the backups of volume " + quoted(all.name);
  if (run.extracts)
    out.title = "copy of backup " + run.backup.id.substr(0, 8) + " of volume " + quoted(all.name);
  out.stage = to_word(run.stage);
  out.since = run.changed.at.set() ? run.changed : run.started;
  out.error = run.trouble;
  out.scheduled = run.scheduled;
  if (run.restores() && !run.extracts) out.locks = {{all.volume}, {all.volume, run.node}};
  return out;
}

Procedure of_failover(const model::VolumeStandby& standby) {
  const auto& failover = *standby.failover;
  Procedure out{.id = failover.id,
                .kind = Kind::failover,
                .ns = standby.ns,
                .subject = standby.members.at(0).name,
                .subject_id = standby.members.at(0).id,
                .title = "failover of " + standby.label() + " from " + failover.from + " to " + failover.to,
                .stage = std::string(to_word(failover.stage)),
                .since = failover.changed,
                .error = failover.error};
  if (failover.copy_time.at.set()) out.title += " with the copy of " + format_rfc3339(failover.copy_time.at);
  if (standby.is_fenced())
    for (const auto& member : standby.members) out.locks.push_back({member.id});
  return out;
}

std::vector<Procedure> moves_in(const model::Record& record) {
  const auto* move = model::contents_of<model::VolumeMove>(record);
  return move != nullptr ? std::vector{procedure_of(*move)} : std::vector<Procedure>();
}

std::vector<Procedure> runs_in(const model::Record& record) {
  const auto* backups = model::contents_of<model::VolumeBackups>(record);
  return backups != nullptr ? procedures_in(*backups) : std::vector<Procedure>();
}

std::optional<Procedure> active_run_in(const model::Record& record) {
  const auto* backups = model::contents_of<model::VolumeBackups>(record);
  return backups != nullptr && backups->run ? std::optional(of_run(*backups)) : std::nullopt;
}

std::vector<Procedure> failovers_in(const model::Record& record) {
  const auto* standby = model::contents_of<model::VolumeStandby>(record);
  return standby != nullptr && standby->failover ? std::vector{of_failover(*standby)}
                                                 : std::vector<Procedure>();
}

constexpr KindRow kVolumeKinds[] = {{Kind::move, kMoveStages},
                                    {Kind::backup, kBackupStages},
                                    {Kind::restore, kRestoreStages},
                                    {Kind::failover, kFailoverStages}};
constexpr Source kVolumeSources[] = {{model::VolumeMove::kPlace, moves_in},
                                     {model::VolumeBackups::kPlace, runs_in, active_run_in},
                                     {model::VolumeStandby::kPlace, failovers_in}};

}  // namespace

Procedure procedure_of(const model::VolumeMove& move) {
  Procedure out{.id = move.id,
                .kind = Kind::move,
                .ns = move.ns,
                .title = "move of " + move.label() + " from " + move.source_name + " to " + move.target_name,
                .stage = std::string(to_word(move.stage)),
                .since = move.changed,
                .error = move.reason};
  const auto working = model::working_node(move);
  for (const auto& volume : move.volumes) {
    if (out.subject.empty()) out.subject = volume.name, out.subject_id = volume.id;
    if (move.before_switch()) out.locks.push_back({volume.id});
    if (!working.empty()) out.locks.push_back({volume.id, working});
  }
  return out;
}

std::vector<Procedure> procedures_in(const model::VolumeBackups& backups) {
  std::vector<Procedure> out;
  for (const auto& outcome : backups.outcomes) {
    auto& one = out.emplace_back(about_backups(backups, outcome.run, outcome.restored, outcome.backup));
    if (outcome.backup.empty() && outcome.error.empty())
      one.title = "listing of the backups of volume " + quoted(backups.name);
    one.stage = outcome.error.empty() ? "done" : "failed";
    one.since = outcome.time;
    one.error = outcome.error;
  }
  if (backups.run) out.push_back(of_run(backups));
  return out;
}

extern const FeatureTable kVolumesTable{kVolumeKinds, kVolumeSources};

}  // namespace core::procedures
