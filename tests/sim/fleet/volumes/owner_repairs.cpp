// SPDX-License-Identifier: MPL-2.0
// What the owner does about the problems of volumes, and what must hold when all faults have ended.
#include "core/features/volumes/copies/problems.h"
#include "core/features/volumes/copies/trash.h"
#include "core/model/volume/own_volumes.h"
#include "core/procedures/adapters.h"
#include "tests/sim/fleet/volumes/backup_io.h"
#include "tests/sim/fleet/volumes/owner.h"

namespace sim::fleet {

namespace {

using namespace std::chrono_literals;
using core::server::BackupOperation;

constexpr int kLooksBeforeRepair = 15;
constexpr core::Duration kBackupAgeMost = 90s;

// A node leaves such a directory alone, and the list of copies has it as a stray.
bool is_from_before_reset(const Machine& machine, const std::string& volume) {
  const auto mark = machine.volumes.marked.find(volume);
  return mark != machine.volumes.marked.end() && mark->second.volume.node != machine.node.id;
}

}  // namespace

void VolumeOwner::look() {
  if (!fleet_.observed.founded() || !state().job(job_key(Service::host))) return;
  auto before = std::exchange(unsettled_, {});
  for (const auto& [key, survey] : core::server::survey_copies(state()))
    if ((survey.own != nullptr || !survey.rivals.empty()) &&
        (unsettled_[key] = before[key] + 1) % kLooksBeforeRepair == 0)
      repair(survey);
  look_at_instances();
  if (fleet_.has_resets && fleet_.troubled && fleet_.world.rng().chance(150)) reset_last_machine();
  go_on_deleting();
  keep_jobs();
  for (const auto& volume : all_volumes()) {
    if (const auto* all = backups_of(volume)) repair_backups(volume, *all);
    if (const auto& machine = *fleet_.machine_of(volume.node); machine.successor != nullptr)
      follow_advice(volume);
    else if (machine.is_lost && !state().node(volume.node))
      replace_lost(volume);
  }
}

void VolumeOwner::replace_lost(const Volume& volume) {
  const auto kind = fleet_.world.rng().below(100);
  if (kind < 40 && volume.standby) act(Action::failover, volume, {});
  if (kind < 20 && volume.backup) ask(BackupOperation::restore, volume, {core::server::kAnyNode});
  if (kind >= 97 && !volume.is_held()) deleting_[volume.id] = volume;
}

void VolumeOwner::keep_jobs() {
  if (!deleting_.empty()) return;
  auto& rng = fleet_.world.rng();
  for (const auto service : {Service::shared, Service::backed, Service::composed}) {
    if ((service == Service::backed && !has_backups_) || (service == Service::composed && !has_instances_))
      continue;
    const auto job = state().job(job_key(service));
    if (job && job->stop && !unsettled_.empty()) continue;
    if (!job || job->stop ||
        (service == Service::shared && has_standbys_ && rng.chance(300) &&
         !core::model::creation_of(*job, "own-b")->standby) ||
        (service == Service::backed && rng.chance(100) &&
         !core::model::creation_of(*job, kBackedVolume)->backup))
      register_job(service);
  }
  const auto first = core::model::volumes_named(state(), "default", "own-a"),
             second = core::model::volumes_named(state(), "default", "own-b");
  if (!first.empty() && !second.empty() && first[0].node != second[0].node && unsettled_.empty() &&
      rng.chance(100))
    ask("bring own-a to own-b",
        core::server::MoveVolume{"default", first[0].id, core::make_uuid(rng), second[0].node});
}

// A job is stopped for the deletion of its volume.
void VolumeOwner::go_on_deleting() {
  std::erase_if(deleting_, [&](const auto& one) {
    return !core::model::find_dynamic_host_volume(state(), one.second.ns, one.first);
  });
  for (const auto& [id, volume] : deleting_) {
    if (const auto job = state().job({volume.ns, volume.created_by}); job && !job->stop)
      ask("stop " + job->id.text, core::server::DeregisterJob{.job = key(*job)});
    else if (const auto run = core::model::running_restore(state(), volume);
             run && run->stage == core::model::BackupStage::feeding)
      ask(BackupOperation::cancel, volume);
    else if (fleet_.world.rng().chance(400))
      ask("delete " + volume.name,
          core::server::ChangeHostVolume{
              core::server::HostVolumeOperation::remove, volume,
              !state().node(core::model::find_dynamic_host_volume(state(), volume.ns, id)->node)});
  }
}

// After one restore the servers must find a volume that was only moved by themselves.
void VolumeOwner::repair(const core::server::Survey& survey) {
  auto& rng = fleet_.world.rng();
  if (survey.volume == nullptr) {
    const auto& name = survey.rivals.front().mark->volume.name;
    auto stand_ins = all_volumes();
    std::erase_if(stand_ins, [&](const Volume& one) { return one.name != name; });
    return stand_ins.empty() ? undelete(name, true) : void(deleting_[stand_ins[0].id] = stand_ins[0]);
  }
  if (const auto* other = survey.namesake)
    return ask("move the other " + other->name,
               core::server::MoveVolume{other->ns, other->id, core::make_uuid(rng), {}});
  const auto& volume = *survey.volume;
  const bool any_purged = !fleet_.lost.empty() || std::ranges::any_of(fleet_.machines, [&](const auto& one) {
    return fleet_.observed.was_purged(one->node.id) || one->has_lost_disk;
  });
  auto trash = core::server::listed_trash(state());
  std::erase_if(trash, [&](const auto& entry) { return entry.volume.id != volume.id; });
  if (!fleet_.volumes.was_commanded(volume.name) && fleet_.observed.restores() < 2 && !any_purged) return;
  std::vector<core::NodeId> nodes;
  if (survey.own == nullptr || survey.own->has_writes()) nodes.push_back(volume.node);
  for (const auto& rival : survey.rivals) nodes.push_back(rival.report->node);
  if (!nodes.empty()) {
    choosing_[volume.name] = fleet_.world.now();
    return ask("adopt a copy of " + volume.name,
               core::server::AdoptCopy{volume.ns, volume.id, nodes[rng.below(nodes.size())]});
  }
  const auto kind = rng.below(4);
  if (kind < 2 && volume.backup) return ask(BackupOperation::restore, volume);
  if (kind == 3 && !volume.created_by.empty()) return void(deleting_[volume.id] = volume);
  if (trash.empty()) return undelete(volume.name, false);
  choosing_[volume.name] = fleet_.world.now();
  ask("undelete " + volume.name,
      core::server::UndeleteVolume{volume.ns, trash[rng.below(trash.size())].id, true});
}

void VolumeOwner::repair_backups(const Volume& volume, const core::model::VolumeBackups& all) {
  auto& repository = fleet_.repository;
  auto& rng = fleet_.world.rng();
  // A snapshot of the cluster has the list of its time, until a node has read the repository.
  for (const auto& one : all.backups) {
    const auto found = repository.snapshots.find(one.id);
    const bool gone = found == repository.snapshots.end();
    if (gone ? fleet_.observed.restores() == 0 && !repository.has_vanished : !found->second.sound)
      fleet_.world.fail("I25: the backup " + one.id + " is offered, and " +
                        (gone ? "is gone" : "cannot be restored"));
  }
  if (all.run || !rng.chance(200)) return;
  if (const auto node = state().node(volume.node); (!node || node->away()) && fleet_.troubled)
    return ask(BackupOperation::restore, volume, {core::server::kAnyNode});
  if (all.torn && rng.chance(100)) return void(deleting_[volume.id] = volume);
  if (all.torn) return ask(BackupOperation::restore, volume);
  if (!all.error.empty() && repository.rotten) repository.vanish();
  if (!all.error.empty() && repository.has_vanished) return ask(BackupOperation::take_over, volume);
  if (all.incomplete) ask(BackupOperation::backup, volume);
}

std::string VolumeOwner::check_backups(const Volume& volume) const {
  const auto* all = backups_of(volume);
  if (all == nullptr || all->ended) return "the volume with a backup block has no backups";
  if (all->torn || all->incomplete) return "I23: a restore does not end";
  if (!all->error.empty()) return "the backups of the volume still fail: " + all->error;
  if (fleet_.repository.rotten || !fleet_.repository.exists)
    return "I25: the repository is damaged, and nobody is told";
  if (fleet_.world.wall() - all->saved.at > kBackupAgeMost) return "the volume has no recent backup";
  for (const auto& one : all->backups)
    if (!fleet_.repository.snapshots.contains(one.id))
      return "I29: a backup is listed that the repository does not have";
  std::int64_t count = 0;
  std::uint64_t largest = 0;
  for (const auto& one : all->backups) {
    if (one.volume != all->volume) continue;
    if (++count > policy_.keep && one.bytes <= 2 * largest) return "old backups of the volume are kept";
    largest = std::max(largest, one.bytes);
  }
  return "";
}

std::string VolumeOwner::check_converged() const {
  if (!fleet_.observed.founded()) return fleet_.volumes.check_converged();
  if (!deleting_.empty()) return "I23: volume " + deleting_.begin()->second.name + " cannot be deleted";
  for (const auto& one : core::procedures::all_procedures(state()))
    if (one.active() && !one.ns.empty() && !one.scheduled)
      return "I23: the " + one.title + " is still " + one.stage;
  if (const auto problems = core::server::copy_problems(state()); !problems.empty())
    return "I27: " + problems[0].problem.summary + ": " + problems[0].problem.detail;
  for (const auto& volume : all_volumes()) {
    if (!volume.move.empty() || volume.is_held()) return "I23: volume " + volume.name + " is still held";
    for (const auto& machine : fleet_.machines)
      if (machine->node.id != volume.node && machine->volumes.directories.contains(volume.id) &&
          !is_from_before_reset(*machine, volume.id))
        return "I27: " + machine->name + " still has a copy of volume " + volume.name;
    if (auto breach = check_snapshots(volume); !breach.empty()) return breach;
    if (auto breach = check_advice(volume); !breach.empty()) return breach;
    if (auto breach = volume.name == kBackedVolume ? check_backups(volume) : ""; !breach.empty())
      return breach;
  }
  if (has_backups_ && std::ranges::none_of(fleet_.machines, [](const auto& machine) {
        return machine->runs(Service::backed);
      }))
    return "the job of a volume with backups does not run";
  if (has_instances_ && std::ranges::none_of(fleet_.machines, [](const auto& machine) {
        return machine->runs(Service::composed);
      }))
    return "the job with volumes of instances does not run";
  if (auto breach = check_standbys(); !breach.empty()) return breach;
  if (auto breach = check_given_up(); !breach.empty()) return breach;
  return fleet_.volumes.check_converged();
}

}  // namespace sim::fleet
