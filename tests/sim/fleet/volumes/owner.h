// SPDX-License-Identifier: MPL-2.0
// The owner of the host volumes. At each stage of each procedure, a second procedure on the same subject or a
// fault may begin. That tries the leader's ProcedureRunner, BackupSchedule, Adopter and StandbyPlanner.
#pragma once

#include <map>
#include <string>

#include "core/features/volumes/backups/volume_backup_api.h"
#include "core/features/volumes/copies/survey.h"
#include "core/features/volumes/model/copy_list.h"
#include "core/procedures/procedure.h"
#include "tests/sim/fleet/mishaps.h"
#include "tests/sim/fleet/operator.h"
#include "tests/sim/fleet/volumes/pairs.h"

namespace sim::fleet {

class VolumeOwner {
 public:
  VolumeOwner(Fleet& fleet, Mishaps& mishaps, Operator& cluster_operator, Archive& archive,
              std::optional<Pair> pair);

  // Call every second.
  void look();
  void strike(core::Rng rng);
  // Call every second: works towards the stage of the pair. Empty once its second action has begun.
  std::string seek_pair();
  std::string check_converged() const;

 private:
  using Volume = core::model::DynamicHostVolume;

  const core::model::StateView& state() const { return fleet_.observed.state(); }
  const core::model::VolumeBackups* backups_of(const Volume& volume) const {
    return state().get<core::model::VolumeBackups>(volume.ns + "/" + volume.id);
  }
  std::vector<Volume> all_volumes() const;
  core::NodeId any_node(core::Rng& rng) const {
    return fleet_.machines[rng.below(fleet_.machines.size())]->node.id;
  }
  void ask(const std::string& what, Command command);
  void ask(core::server::BackupOperation operation, const Volume& volume, const core::NodeId& node = {});
  void register_job(Service service);
  void on_record(const core::model::Record& record, bool removed);
  void on_volume(const Volume& volume, bool removed);
  void interfere(const core::procedures::Procedure& procedure, const std::vector<core::NodeId>& nodes);
  void begin_on(const Volume& volume, const core::NodeId& node, core::Rng& rng);
  void undelete(const std::string& name, bool forgotten);

  // pairs.cpp
  void meet_pair(const core::procedures::Procedure& procedure, const std::vector<core::NodeId>& nodes);
  void act(Action action, const Volume& volume, const core::NodeId& node);
  void cancel(const core::procedures::Procedure& procedure);

  // owner_repairs.cpp
  void keep_jobs();
  void go_on_deleting();
  void replace_lost(const Volume& volume);
  void repair(const core::server::Survey& survey);
  void repair_backups(const Volume& volume, const core::model::VolumeBackups& all);
  std::string check_backups(const Volume& volume) const;

  // owner_instances.cpp
  void lose_instance(core::Rng& rng);
  void look_at_instances();
  std::string check_given_up() const;
  // owner_standbys.cpp
  void add_standby(core::model::Job& job, const std::string& volume);
  void strike_standby(core::Rng& rng);
  bool on_failed_over(const Volume& volume);
  std::string check_standbys() const;

  // owner_copies.cpp
  void shut_down(Machine& machine, core::Rng& rng);
  void check_nothing_given_up(const Volume& volume, const core::model::VolumeStandby& standby) const;
  void restore_any_snapshot(const Volume& volume, core::Rng& rng);
  void restore_snapshot(const Volume& volume, Machine& machine, core::Timestamp time);
  Store data_of(const Volume& volume, const core::model::VolumeCopy& copy) const;
  std::string check_advice(const Volume& volume) const;
  void follow_advice(const Volume& volume);
  void reset_last_machine();
  std::string check_snapshots(const Volume& volume) const;

  Fleet& fleet_;
  Mishaps& mishaps_;
  Operator& operator_;
  Archive& archive_;
  std::optional<Pair> pair_;      // until it is met
  std::optional<Volume> paired_;  // its subject
  const bool has_backups_, has_instances_, has_standbys_;
  core::model::BackupPolicy policy_;
  std::uint64_t edition_ = 0;
  std::map<std::string, std::string> stages_;      // by procedure
  std::map<std::string, Volume> deleting_;         // by id, until they are gone
  std::map<std::string, Volume> given_up_;         // by id, until they are brought back
  std::map<std::string, int> unnoticed_;           // by id: for so many looks a node has not noticed a write
  std::set<std::string> adopted_;                  // each a volume and its generation
  std::map<std::string, core::Instant> choosing_;  // by name: when the owner has last asked for other data
  std::map<core::model::RecordKey, int> unsettled_;  // for so many looks
  std::map<core::NodeId, std::pair<std::uint64_t, std::uint64_t>>
      announced_;  // the agents and restores until then
};

}  // namespace sim::fleet
