// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/fleet/volumes/owner.h"

#include "core/features/volumes/copies/trash.h"
#include "core/model/stored_record.h"
#include "core/model/volume/instance_volumes.h"
#include "core/procedures/adapters.h"
#include "tests/sim/fleet/volumes/backup_io.h"
#include "tests/support/host_volume_scene.h"

namespace sim::fleet {

using namespace std::chrono_literals;
using core::server::BackupOperation;

VolumeOwner::VolumeOwner(Fleet& fleet, Mishaps& mishaps, Operator& cluster_operator, Archive& archive,
                         std::optional<Pair> pair)
    : fleet_(fleet),
      mishaps_(mishaps),
      operator_(cluster_operator),
      archive_(archive),
      pair_(pair),
      has_backups_(pair || fleet.world.rng().chance(300)),
      has_instances_(!pair && fleet.world.rng().chance(700)),
      has_standbys_((pair && pair->needs_standby()) || fleet.world.rng().chance(400)),
      policy_{.every = 15s, .keep = 2, .to = "/backups"} {
  auto& rng = fleet.world.rng();
  // Only files are switched in place, and only a dump is fed.
  const bool restores = pair && pair->kind == core::procedures::Kind::restore;
  if (restores ? pair->stage == "feeding" : rng.chance(300))
    policy_.command = policy_.restore_command = {"sql"};
  fleet.observed.on_record = std::bind_front(&VolumeOwner::on_record, this);
}

std::vector<VolumeOwner::Volume> VolumeOwner::all_volumes() const {
  std::vector<Volume> out;
  state().each<Volume>([&](const Volume& volume) { out.push_back(volume); });
  return out;
}

void VolumeOwner::ask(const std::string& what, Command command) {
  fleet_.submit(std::move(command), [this, what](const core::Result<Answer>& answer) {
    fleet_.world.say("the owner has asked to " + what + (answer.ok() ? "" : ": " + answer.error().detail));
  });
}

void VolumeOwner::ask(BackupOperation operation, const Volume& volume, const core::NodeId& node) {
  auto& rng = fleet_.world.rng();
  core::server::RunVolumeBackup command{operation, volume.ns, volume.id, core::make_uuid(rng), "", node.text};
  if (const auto* all = backups_of(volume); all != nullptr && !all->backups.empty() && rng.chance(400))
    command.backup = all->backups[rng.below(all->backups.size())].id;
  ask(std::string(core::to_word(operation)) + " " + volume.name, std::move(command));
}

// Each edition renames the group, and changes or drops the policy.
void VolumeOwner::register_job(Service service) {
  auto job = job_of(service, 0);
  if (service == Service::backed) {
    auto& rng = fleet_.world.rng();
    job.groups[0].name += std::to_string(++edition_ % 2);
    auto& request = job.groups[0].volumes[kBackedVolume] = test::host_volume_command(kBackedVolume);
    request.name = kBackedVolume;
    policy_.quiesce = rng.chance(700) ? core::model::Quiesce::pause : core::model::Quiesce::stop;
    request.create.emplace().backup = policy_;
    if (fleet_.troubled && rng.chance(200)) request.create->backup.reset();
  }
  if (has_standbys_) add_standby(job, service == Service::backed ? kBackedVolume : "own-b");
  ask("run " + job_key(service).id.text, core::server::RegisterJob{std::move(job), false, {}});
}

void VolumeOwner::on_record(const core::model::Record& record, bool removed) {
  if (const auto* volume = core::model::contents_of<Volume>(record)) return on_volume(*volume, removed);
  const auto procedure = removed ? std::nullopt : core::procedures::active_in(record);
  if (!procedure || std::exchange(stages_[procedure->id], procedure->stage) == procedure->stage) return;
  std::vector<core::NodeId> nodes;
  if (const auto* move = core::model::contents_of<core::model::VolumeMove>(record))
    nodes = {move->source, move->target};
  if (const auto* all = core::model::contents_of<core::model::VolumeBackups>(record))
    nodes = {all->run->from, all->run->node};
  if (const auto* standby = core::model::contents_of<core::model::VolumeStandby>(record))
    nodes = {standby->primary, standby->node};
  if (nodes.empty() && fleet_.machine_of({procedure->subject_id}) != nullptr)
    nodes = {{procedure->subject_id}};
  fleet_.world.say("the " + procedure->title + " is " + procedure->stage +
                   (nodes.empty() ? "" : " on " + machine_name(nodes.back())) + " " + procedure->error);
  if (!nodes.empty()) fleet_.world.after(1ms, [=, this] { meet_pair(*procedure, nodes); });
  if (fleet_.troubled && !nodes.empty()) fleet_.world.after(1ms, [=, this] { interfere(*procedure, nodes); });
}

// What the servers adopt by themselves gives up nothing.
void VolumeOwner::on_volume(const Volume& volume, bool removed) {
  auto& disk = fleet_.machine_of(volume.node)->volumes;
  if (!removed) given_up_.erase(volume.id);
  if (removed && state().get<core::model::GivenUpVolume>(volume.id) != nullptr) {
    fleet_.world.say("the leader gives up " + volume.name + " on " + machine_name(volume.node));
    given_up_[volume.id] = volume;
  }
  if (removed || volume.state == core::model::DynamicHostVolumeState::deleting) {
    fleet_.world.say("volume " + volume.name + " " + volume.id.substr(0, 8) +
                     (removed ? " is gone" : " is being deleted"));
    if (volume.state != core::model::DynamicHostVolumeState::failed) fleet_.volumes.give_up(volume);
    if (volume.purge && disk.directories.contains(volume.id))
      fleet_.volumes.waive(disk.directories.at(volume.id));
  }
  if (!volume.origin || !adopted_.insert(volume.id + volume.generation.id).second) return;
  fleet_.world.say("volume " + volume.name + " " + volume.id.substr(0, 8) + " is adopted on " +
                   machine_name(volume.node) + " " + volume.origin->trash);
  const bool chosen =
      choosing_.contains(volume.name) && fleet_.world.now() - choosing_.at(volume.name) <= 1min;
  if (!on_failed_over(volume) && !chosen) return;
  const auto& entry = volume.origin->trash;
  fleet_.volumes.give_up(volume, disk.trashed.contains(entry) ? disk.trashed.at(entry).data
                                 : entry.empty() && disk.directories.contains(volume.id)
                                     ? disk.directories.at(volume.id)
                                     : Store());
}

// Faults at random moments would rarely meet the short stages.
void VolumeOwner::interfere(const core::procedures::Procedure& procedure,
                            const std::vector<core::NodeId>& nodes) {
  auto& rng = fleet_.world.rng();
  const auto& node = nodes[rng.below(nodes.size())];
  if (rng.chance(procedure.kind == core::procedures::Kind::backup ? 200 : 300))
    for (const auto& volume : all_volumes())
      if (volume.id == procedure.subject_id || volume.node.text == procedure.subject_id)
        begin_on(volume, rng.chance(600) ? node : any_node(rng), rng);
  const auto kind = rng.below(procedure.kind == core::procedures::Kind::backup ? 400 : 100);
  if (kind < 16) return mishaps_.strike_machine(*fleet_.machine_of(node), rng);
  if (kind < 22) return archive_.save();
  if (kind < 25) return operator_.restore(rng);
  if (kind < 28) return operator_.take_away(*fleet_.machine_of(node), rng);
  if (kind < 32) return cancel(procedure);
  if (kind < 36) act(Action::leader_fault, {}, node);
}

void VolumeOwner::begin_on(const Volume& volume, const core::NodeId& node, core::Rng& rng) {
  using enum Action;
  if (volume.standby && rng.chance(200)) return act(failover, volume, node);
  const auto kind = volume.created_by.empty() ? 0 : rng.below(volume.backup ? 100 : 40);
  act(kind < 30   ? move
      : kind < 35 ? deletion
      : kind < 40 ? undeletion
      : kind < 50 ? new_policy
      : kind < 58 ? backup
                  : restore,
      volume, node);
}

void VolumeOwner::undelete(const std::string& name, bool forgotten) {
  for (const auto& entry : core::server::listed_trash(state())) {
    if (entry.volume.name != name || forgotten != (entry.reason == core::model::TrashReason::forgotten))
      continue;
    choosing_[name] = fleet_.world.now();
    return ask("undelete " + name, core::server::UndeleteVolume{entry.volume.ns, entry.id, true});
  }
}

void VolumeOwner::strike(core::Rng rng) {
  const auto volumes = all_volumes();
  if (volumes.empty() || !fleet_.observed.founded()) return;
  if (has_instances_ && rng.chance(300)) lose_instance(rng);
  if (has_standbys_ && rng.chance(200)) strike_standby(rng);
  if (rng.chance(150)) begin_on(volumes[rng.below(volumes.size())], any_node(rng), rng);
  const auto backed = std::ranges::find(volumes, kBackedVolume, &Volume::name);
  if (backed == volumes.end()) return;
  const auto kind = rng.below(100);
  if (kind < 30) return begin_on(*backed, any_node(rng), rng);
  if (kind < 36) return fleet_.require(fleet_.repository.drill(*backed));
  if (kind >= 39 || !fleet_.repository.exists) return;
  fleet_.world.say("the repository is damaged");
  kind == 36 ? fleet_.repository.vanish() : void(fleet_.repository.rotten = true);
}

}  // namespace sim::fleet
