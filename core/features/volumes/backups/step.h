// SPDX-License-Identifier: MPL-2.0
// One change of a volume's backups: reads the records, changes them, and makes the event.
#pragma once

#include <optional>
#include <string>

#include "core/features/volumes/model/event_volume_backups.h"
#include "core/server/duties/turn.h"

namespace core::server {

// When the next backup is due. Unset: none is scheduled. `recovery`: see recovery_key_of().
std::optional<WallTime> next_backup_at(const model::VolumeBackups& backups, const std::string& recovery,
                                       WallTime now);
// The public half of the cluster's recovery key; empty if it has none.
std::string recovery_key_of(const model::StateView& view);
// The volume's VolumeBackups record, updated for its current policy. Unset if the volume has no backups.
std::optional<model::VolumeBackups> backups_of(const model::StateView& view,
                                               const model::DynamicHostVolume& volume, WallTime now);

class BackupStep {
 public:
  // Errc::not_found: there is no such volume; rejected: it has no `backup` block.
  static Result<BackupStep> of(Setting& s, const std::string& ns, const std::string& id);

  const model::DynamicHostVolume& volume() const { return volume_; }
  model::VolumeBackups& backups() { return *event_.backups; }
  // REQUIRES: a run is in progress.
  model::BackupRun& run() { return *backups().run; }
  // The allocations that may have the volume open.
  std::vector<model::AllocPtr> users() const { return model::volume_users(s_->view, volume_); }

  void begin(std::string id, model::BackupStage stage, const NodeId& node, bool scheduled);
  void enter(model::BackupStage stage);
  // Holds the volume, and stops those of its users that were not told yet. Returns whether there were any.
  bool stop_users();
  void begin_switch();
  // The volume has the restored files, or on a new node the empty directory for a dump.
  void switched(const model::BackupReport& report);
  void placed();
  void begin_feeding();
  void end_feeding(const model::BackupReport& report);
  // Whether the run's node has listed a directory of its own, which lacks the newest backup that is known.
  bool misses_newest(const std::vector<model::VolumeBackup>& snapshots);
  void take_listing(model::BackupReport report);
  // Ends the run; `error` is empty if it has succeeded.
  void end(const std::string& error);
  // Ends the run, and does not count it as a failed attempt.
  void drop(const std::string& why);

  model::VolumeBackupsChanged take() && { return std::move(event_); }

 private:
  BackupStep(Setting& s, model::DynamicHostVolume volume) : s_(&s), volume_(std::move(volume)) {}
  model::DynamicHostVolume& change_volume();
  void release();
  // "NODE:PATH"; empty without a path.
  std::string where(const NodeId& id, const std::string& path) const;

  Setting* s_;
  model::DynamicHostVolume volume_;
  model::VolumeBackupsChanged event_;
};

// Why an outside change, such as a move or a deletion, forces the run to end. Empty if the run may continue.
std::string why_run_is_over(BackupStep& step, const model::StateView& view);
// Why the node cannot work on backups now; empty if it can.
std::string unfit_for_backups(const model::StateView& view, const NodeId& node);

// Adds to the event the users of the volume that were not told to stop yet.
void stop_volume_users(const model::DynamicHostVolume& volume, model::VolumeBackupsChanged& event,
                       Setting& s);
// Errc::rejected if the node has another volume of that name.
Status check_name_is_free_on(const model::Node& node, const model::DynamicHostVolume& volume,
                             const model::StateView& view);
// next_step.cpp
NextStep next_in_run(Turn& turn);

}  // namespace core::server
