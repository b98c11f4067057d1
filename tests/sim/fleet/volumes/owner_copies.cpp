// SPDX-License-Identifier: MPL-2.0
// Orderly shutdowns (I32), snapshots, and the advice about a volume's copies (I33).
#include <algorithm>

#include "core/features/volumes/client/snapshots/staging.h"
#include "core/features/volumes/copies/volume_copy_api.h"
#include "core/model/settings/epochs.h"
#include "tests/sim/fleet/agent.h"
#include "tests/sim/fleet/volumes/owner.h"

namespace sim::fleet {

using namespace std::chrono_literals;
using core::model::CopyKind;

// The machine stays off for longer than a failover takes.
void VolumeOwner::shut_down(Machine& machine, core::Rng& rng) {
  fleet_.world.say(machine.name + " shuts down");
  const auto is_failing_over = [this, &machine] {
    bool found = false;
    state().each<core::model::VolumeStandby>(
        [&](const auto& one) { found |= one.primary == machine.node.id && one.is_fenced(); });
    return found;
  };
  std::set<std::string> leased;  // the pairings that it had from the beginning
  for (const auto& one : machine.leased_volumes) leased.insert(one.pairing);
  const auto switch_off = [=, this, &machine, agent = machine.agents,
                           absence = 20s + rng.jitter(80s)](bool announced) {
    if (machine.agents != agent || !machine.agent) return;
    // Another fault or procedure has the machine now. An agent that was told to stop ends all the same.
    if (machine.busy || machine.kept_off) {
      machine.kill_agent();
      if (!machine.kept_off) machine.start();
      return;
    }
    if (announced && !is_failing_over()) announced_[machine.node.id] = {agent, fleet_.observed.restores()};
    for (const auto& one : machine.leased_volumes)
      if (announced && !one.pairing.empty() && machine.runs_on(one.member.id) && leased.contains(one.pairing))
        fleet_.world.fail("I32: " + machine.name + " has ended its hand-over while a task has " +
                          one.member.name);
    machine.switch_off();
    machine.busy = machine.kept_off = true;
    fleet_.world.after(absence, [this, &machine] {
      machine.busy = machine.kept_off = false;
      mishaps_.heal(machine);
    });
  };
  machine.agent->standbys().shut_down([=, this, restores = fleet_.observed.restores()](bool announced) {
    fleet_.world.after({}, [=, this] { switch_off(announced && restores == fleet_.observed.restores()); });
  });
}

void VolumeOwner::check_nothing_given_up(const Volume& volume,
                                         const core::model::VolumeStandby& standby) const {
  const auto& old = *fleet_.machine_of(standby.primary);
  const auto announced = announced_.find(standby.primary);
  if (!standby.failover->automatic || announced == announced_.end() ||
      announced->second != std::pair(old.agents, fleet_.observed.restores()) ||
      !old.volumes.directories.contains(volume.id))
    return;
  const auto& trash = fleet_.machine_of(volume.node)->volumes.trashed;
  if (const auto promoted = trash.find(volume.origin->trash);
      promoted != trash.end() &&
      !std::ranges::includes(promoted->second.data, old.volumes.directories.at(volume.id)))
    fleet_.world.fail("I32: " + old.name + " was shut down in order, and the failover of " + volume.name +
                      " gives up writes");
}

void VolumeOwner::restore_any_snapshot(const Volume& volume, core::Rng& rng) {
  auto& machine = *fleet_.machine_of(volume.node);
  if (const auto series = machine.snapshots.series.find(volume.id); series != machine.snapshots.series.end())
    restore_snapshot(volume, machine,
                     series->second.snapshots[rng.below(series->second.snapshots.size())].time);
}

// The entry is undeleted like any other, once the node has reported it.
void VolumeOwner::restore_snapshot(const Volume& volume, Machine& machine, core::Timestamp time) {
  if (!machine.snapshots.data.contains({volume.id, time.at}) || !machine.answers()) return;
  const auto entry = core::client::snapshots::staged_entry(
      {machine.snapshots.series.at(volume.id).volume, time}, {}, machine.node.id,
      core::make_uuid(fleet_.world.rng()), fleet_.world.wall());
  machine.volumes.trashed[entry.id] = {entry, machine.snapshots.data.at({volume.id, time.at}), true};
  machine.agent->standbys().report_trash();
  fleet_.world.after(3s, [this, entry] {
    choosing_[entry.volume.name] = fleet_.world.now();
    ask("restore a snapshot of " + entry.volume.name,
        core::server::UndeleteVolume{entry.volume.ns, entry.id, true});
  });
}

// Empty if the copy is not there.
Store VolumeOwner::data_of(const Volume& volume, const core::model::VolumeCopy& copy) const {
  const auto in = [](const auto& all, const auto& key) { return all.contains(key) ? &all.at(key) : nullptr; };
  if (copy.kind == CopyKind::backup) {
    const auto* backup = in(fleet_.repository.snapshots, copy.id);
    return backup != nullptr ? backup->data : Store();
  }
  const auto& machine = *fleet_.machine_of(copy.node);
  const auto* data = in(machine.volumes.directories, volume.id);
  if (copy.kind == CopyKind::snapshot) data = in(machine.snapshots.data, std::pair(volume.id, copy.time.at));
  if (copy.kind == CopyKind::trash) {
    const auto* entry = in(machine.volumes.trashed, copy.id);
    data = entry != nullptr ? &entry->data : nullptr;
  }
  if (copy.kind == CopyKind::standby) {
    const auto* received = in(machine.pool.received, core::model::standby_of(state(), volume)->pairing);
    data = received != nullptr ? in(received->data, volume.id) : nullptr;
  }
  return data != nullptr ? *data : Store();
}

// What would be advised if the volume's node were lost now, against all that the other machines really have.
// Copies are renewed in turn, so the advice may lack the writes of some seconds. After a command has chosen
// other data, the newest copy need not be the most similar one.
std::string VolumeOwner::check_advice(const Volume& volume) const {
  constexpr std::ptrdiff_t kWritesBetweenCopies = 40;
  const auto& own = fleet_.machine_of(volume.node)->volumes.directories;
  if (!own.contains(volume.id) || fleet_.volumes.was_commanded(volume.name)) return "";
  const auto kept_by = [&](const Store& data) {
    return std::ranges::count_if(own.at(volume.id),
                                 [&](auto write) { return write != kImageFile && data.contains(write); });
  };
  std::ptrdiff_t best = 0;
  for (const auto& machine : fleet_.machines) {
    if (machine->node.id == volume.node || !state().node(machine->node.id)) continue;
    for (const auto& [id, data] : machine->volumes.directories)
      if (const auto mark = machine->volumes.mark(id).value();
          !mark || mark->state != core::model::MarkState::partial)
        best = std::max(best, kept_by(data));
    for (const auto& [id, entry] : machine->volumes.trashed) best = std::max(best, kept_by(entry.data));
    for (const auto& [pairing, received] : machine->pool.received)
      for (const auto& [id, data] : received.data) best = std::max(best, kept_by(data));
  }
  for (const auto& [id, backup] : fleet_.repository.snapshots)
    if (backup.listed.complete) best = std::max(best, kept_by(backup.data));
  const auto copies = core::model::spare_copies_of(state(), volume);
  if (copies.empty())
    return best == 0 ? ""
                     : "I33: volume " + volume.name + " has a copy, and the advice would be to delete it";
  const auto lost = best - kept_by(data_of(volume, copies.front()));
  return lost <= kWritesBetweenCopies
             ? ""
             : "I33: the advice for " + volume.name + " is " + copies.front().name + ", which lacks " +
                   std::to_string(lost) + " writes that another copy has";
}

// The others have servers, or volumes that cannot move. It gets a volume first.
void VolumeOwner::reset_last_machine() {
  auto& machine = *fleet_.machines.back();
  auto& rng = fleet_.world.rng();
  auto volumes = all_volumes();
  std::erase_if(volumes, [](const Volume& one) { return one.created_by.empty(); });
  if (volumes.empty() || !fleet_.observed.founded()) return;
  if (std::ranges::count(volumes, machine.node.id, &Volume::node) > 0) return operator_.reset(machine, rng);
  act(Action::move, volumes[rng.below(volumes.size())], machine.node.id);
}

// For a volume whose machine was reset: once that has joined again, the owner does what `why` says.
void VolumeOwner::follow_advice(const Volume& volume) {
  const auto* machine = fleet_.machine_of(volume.node);
  while (machine->successor != nullptr) machine = machine->successor;
  if (const auto node = state().node(volume.node); (node && !node->away()) || !fleet_.world.rng().chance(200))
    return;
  if (machine->is_lost || !machine->volumes.directories.contains(volume.id)) return replace_lost(volume);
  const auto* report = state().get<core::model::NodeCopies>(machine->node.id.text);
  if (report == nullptr || report->epoch != core::model::Epochs::of(state()).current() ||
      !state().node(machine->node.id))
    return;
  fleet_.require(check_advice(volume));
  const auto copies = core::model::spare_copies_of(state(), volume);
  if (copies.empty()) return replace_lost(volume);
  const auto& copy = copies.front();
  choosing_[volume.name] = fleet_.world.now();
  if (copy.kind == CopyKind::standby) return act(Action::failover, volume, {});
  if (copy.kind == CopyKind::backup)
    return ask(core::server::BackupOperation::restore, volume, {core::server::kAnyNode});
  if (copy.kind == CopyKind::trash)
    return ask("undelete " + volume.name, core::server::UndeleteVolume{volume.ns, copy.id, true});
  if (copy.kind == CopyKind::stray)
    return ask("adopt " + copy.name, core::server::AdoptCopy{volume.ns, volume.id, copy.node});
  restore_snapshot(volume, *fleet_.machine_of(copy.node), copy.time);
}

// The volume's node and its standby have recent snapshots, and none that is too old.
std::string VolumeOwner::check_snapshots(const Volume& volume) const {
  if (!volume.snapshots) return "";
  if (const auto job = state().job({volume.ns, volume.created_by});
      job && core::model::creation_of(*job, volume.name) != nullptr) {
    const auto* deployment = state().get<core::model::VolumeDeployment>(volume.id + "/" + job->id.text);
    if (deployment == nullptr || deployment->mark.version != job->version ||
        !core::model::is_followed(state(), *deployment))
      return "the tasks of " + job->id.text + " would wait for a snapshot of " + volume.name;
  }
  std::vector nodes{volume.node};
  if (const auto* standby = core::model::usable_standby(state(), volume)) nodes.push_back(standby->node);
  for (const auto& node : nodes) {
    const auto& machine = *fleet_.machine_of(node);
    const auto series = machine.snapshots.series.find(volume.id);
    const auto* listed = core::model::stored_on(state(), node, volume.id);
    const auto age = [&](const core::model::VolumeSnapshot& one) {
      return fleet_.world.wall() - one.time.at;
    };
    if (series == machine.snapshots.series.end() ||
        age(series->second.snapshots.back()) > 4 * volume.snapshots->every || listed == nullptr ||
        listed->snapshots.empty())
      return machine.name + " has no recent snapshot of " + volume.name;
    if (age(series->second.snapshots.front()) > volume.snapshots->keep + 4 * volume.snapshots->every)
      return machine.name + " keeps an expired snapshot of " + volume.name;
  }
  return "";
}

}  // namespace sim::fleet
