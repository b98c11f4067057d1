// SPDX-License-Identifier: MPL-2.0
// Volumes with a standby: faults that last beyond their leases, and the rule of one writer.
#include "core/model/settings/epochs.h"
#include "tests/sim/fleet/agent.h"
#include "tests/sim/fleet/volumes/owner.h"

namespace sim::fleet {

using namespace std::chrono_literals;

void VolumeOwner::add_standby(core::model::Job& job, const std::string& volume) {
  auto& rng = fleet_.world.rng();
  auto& volumes = job.groups.back().volumes;
  if (volumes.contains(volume) && !(fleet_.troubled && rng.chance(100)))
    volumes.at(volume).create->standby = {.every = 3s, .failover = rng.chance(800)};
  if (volumes.contains(volume) && rng.chance(500))
    volumes.at(volume).create->snapshots = {.keep = 2min, .every = 5s};
}

// The primary keeps its tasks, and loses everybody, only the servers, or only its standby.
void VolumeOwner::strike_standby(core::Rng& rng) {
  auto volumes = all_volumes();
  std::erase_if(volumes, [](const Volume& one) { return !one.standby; });
  if (volumes.empty()) return;
  const auto volume = volumes[rng.below(volumes.size())];
  auto& machine = *fleet_.machine_of(volume.node);
  if (machine.busy || machine.kept_off || !machine.agent) return;
  if (rng.chance(300)) return shut_down(machine, rng);
  if (volume.snapshots && rng.chance(300)) return restore_any_snapshot(volume, rng);
  if (volume.snapshots && rng.chance(500))
    return register_job(volume.name == kBackedVolume ? Service::backed : Service::shared);
  const auto kind = rng.below(4);
  fleet_.world.say(machine.name + ", the primary of " + volume.name + ", has the fault " +
                   std::to_string(kind));
  if (kind == 0) machine.kill_agent();
  if (kind == 1) machine.cut_off = true;
  if (kind == 2)
    for (const auto& server : fleet_.cluster.nodes()) machine.cut_from.insert(server->name());
  machine.shuns_standbys = kind == 3;
  if (kind == 3 || rng.chance(400))
    fleet_.world.after(rng.jitter(40s), [this, volume] { act(Action::failover, volume, {}); });
  machine.busy = machine.kept_off = true;
  fleet_.world.after(20s + rng.jitter(80s), [this, &machine] {
    machine.busy = machine.kept_off = machine.shuns_standbys = false;
    mishaps_.heal(machine);
  });
}

bool VolumeOwner::on_failed_over(const Volume& volume) {
  const auto* standby = core::model::standby_of(state(), volume);
  if (standby == nullptr || !standby->failover || standby->failover->id != volume.generation.id) return false;
  if (const auto& old = *fleet_.machine_of(standby->primary);
      old.node.id != volume.node && old.runs_on(volume.id))
    fleet_.world.fail("I19: volume " + volume.name + " fails over while a task has it on " + old.name);
  check_nothing_given_up(volume, *standby);
  fleet_.volumes.fence(volume);
  return true;
}

std::string VolumeOwner::check_standbys() const {
  std::set<std::string> pairings;
  for (const auto& volume : all_volumes()) {
    if (!volume.standby) continue;
    const auto* standby = core::model::standby_of(state(), volume);
    if (standby == nullptr) return "volume " + volume.name + " has no standby";
    pairings.insert(standby->pairing);
    if (!standby->has_copy() || !standby->status.current ||
        !core::model::has_all(standby->members, {core::model::member_for(volume)}) ||
        !fleet_.machine_of(standby->node)->pool.received.contains(standby->pairing))
      return "the standby of " + volume.name + " is " + core::model::standby_text(state(), *standby);
  }
  for (const auto& machine : fleet_.machines)
    for (const auto& [pairing, snapshot] : machine->pool.received)
      if (!pairings.contains(pairing)) return machine->name + " keeps the copy of a standby that has ended";
  return "";
}

}  // namespace sim::fleet
