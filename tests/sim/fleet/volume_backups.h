// SPDX-License-Identifier: MPL-2.0
// A job whose volume is backed up, an operator who restores it, and the BackupRunner of each machine. Does
// what agent/client/backups does, with one repository that all machines reach, and checks the leader's
// BackupSchedule.
#pragma once

#include "core/client/backups/runner.h"
#include "core/server/commands/volume_backup_api.h"
#include "tests/sim/fleet/fleet.h"

namespace sim::fleet {

class VolumeBackupChecks {
 public:
  explicit VolumeBackupChecks(Fleet& fleet);

  // Call every second: follows the agents' lives and their assignments, and checks the backups on offer.
  void look();
  void strike(core::Rng rng);
  void calm() { calm_ = true; }
  // The volume has a recent backup and no old ones, no restore is unfinished, and its job runs.
  std::string check_converged() const;

 private:
  using Work = core::client::backups::Work;
  using Response = core::client::backups::Response;
  using Life = std::pair<core::AllocId, std::uint64_t>;  // one process of the task
  struct Snapshot {
    core::model::VolumeBackup listed;
    bool sound = false;  // nothing was written during its pass, or its command has ended with 0
  };
  struct Host {
    std::uint64_t agent = 0;  // for which `runner` runs
    std::unique_ptr<client::Stepper<core::client::backups::BackupRunner>> runner;
    std::unique_ptr<client::Timers> timers;
    std::set<core::CallId> cancelled;
    std::set<std::string> holds;
    std::set<Life> seen, frozen, stopped;
    // These are on its disk.
    std::map<std::string, core::client::backups::Workplace::State> workplaces;
    bool torn = false;
  };

  const core::model::VolumeBackups* stored() const;
  void ask(core::server::BackupWish wish, core::Rng& rng);
  void look_at(Machine& machine);
  void carry_out(Machine& machine, core::client::backups::Output& out);
  void begin(Machine& machine, core::CallId call, const core::client::backups::Request& request);
  void begin(Machine& machine, core::CallId call, const Work& work);
  core::Result<Response> finish(Machine& machine, const Work& work, bool was_quiet);
  core::Result<Response> finish_restore(Machine& machine, const Work& work);
  Response save(const Work& work, bool sound);
  core::client::backups::Users users_on(Machine& machine);
  std::set<Life> lives_on(Machine& machine);
  bool is_quiet(Machine& machine);

  Fleet& fleet_;
  const bool enabled_;
  core::model::BackupPolicy policy_;
  std::map<std::string, Host> hosts_;  // by the machine's name
  std::optional<std::map<std::string, Snapshot>> repository_;
  bool has_key_file_ = false, calm_ = false;
  std::set<std::string> fed_;  // runs
  std::uint64_t last_snapshot_ = 0;
};

}  // namespace sim::fleet
