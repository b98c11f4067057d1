// SPDX-License-Identifier: MPL-2.0
// The volumes of instances: a machine fails for so long that the leader's VolumeFailover gives them up.
#include "core/base/limits/instance_volumes.h"
#include "core/features/volumes/copies/failover.h"
#include "core/model/settings/epochs.h"
#include "tests/sim/fleet/agent.h"
#include "tests/sim/fleet/volumes/owner.h"

namespace sim::fleet {

namespace {

using namespace std::chrono_literals;

constexpr int kLooksToNoticeWrite = 10;

}  // namespace

// In half of the cases a task writes at the last moment. The outage may outlast all other faults.
void VolumeOwner::lose_instance(core::Rng& rng) {
  auto& machine = *fleet_.machines[rng.below(fleet_.machines.size())];
  if (machine.busy || machine.kept_off || !machine.agent || !machine.runs(Service::composed)) return;
  for (const auto& alloc : machine.running())
    if (service_of(*alloc) == Service::composed && rng.chance(500))
      fleet_.volumes.write(machine, *alloc, true);
  rng.chance(500) ? machine.switch_off() : machine.kill_agent();
  machine.busy = machine.kept_off = true;
  fleet_.world.after(core::limits::kUnwrittenGivenUpAfter + 20s + rng.jitter(30s), [this, &machine] {
    machine.busy = machine.kept_off = false;
    mishaps_.heal(machine);
  });
}

void VolumeOwner::look_at_instances() {
  auto before = std::exchange(unnoticed_, {});
  for (const auto& machine : fleet_.machines) {
    if (!machine->agent || machine->agent->paused()) continue;
    const auto report = machine->node.attributes.find(core::model::kUnwrittenAttribute).value_or("");
    for (const auto& [id, data] : machine->volumes.directories)
      if (has_task_writes(data) && report.find(id) != report.npos &&
          (unnoticed_[id] = before[id] + 1) > kLooksToNoticeWrite)
        return fleet_.world.fail("I28: " + machine->name + " reports a written volume as unwritten");
  }
  // As the problem says.
  state().each<core::model::GivenUpVolume>([&](const core::model::GivenUpVolume& volume) {
    const auto* entry = core::server::trashed_copy(state(), volume);
    if (entry == nullptr || entry->expires.at.set() || !fleet_.world.rng().chance(100)) return;
    choosing_[volume.name] = fleet_.world.now();
    ask("bring back " + volume.name, core::server::UndeleteVolume{volume.ns, entry->id, true});
  });
}

// A restore may take the record of the volume back. The copy then counts as any other that was forgotten.
std::string VolumeOwner::check_given_up() const {
  if (fleet_.observed.restores() > 0) return "";
  for (const auto& [id, volume] : given_up_) {
    const auto& machine = *fleet_.machine_of(volume.node);
    const auto which = "I28: the copy of " + volume.name + " that was given up on " + machine.name;
    if (machine.is_lost || !state().node(volume.node)) continue;
    if (machine.volumes.directories.contains(id)) return which + " is still in its place";
    for (const auto& [name, one] : machine.volumes.trashed)
      if (one.entry.volume.id == id && has_task_writes(one.data))
        return which + " has writes, and no problem has brought it back";
  }
  return "";
}

}  // namespace sim::fleet
