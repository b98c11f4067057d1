// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/fleet/moves.h"

#include <algorithm>

namespace sim::fleet {
namespace {

void ignore_move_answer(const core::Result<Answer>&) {}

bool has_other_copy(const Machine& machine, const std::string& id, std::uint64_t write) {
  return std::ranges::any_of(machine.fleet.machines, [&](const auto& other) {
    const auto copy = other->volumes.find(id);
    return other.get() != &machine && copy != other->volumes.end() && copy->second.contains(write);
  });
}

}  // namespace

void write_to_volumes(Machine& machine, const core::model::Allocation& alloc) {
  auto& fleet = machine.fleet;
  const bool excused = fleet.observed.volumes_displaced();
  for (const auto& [key, request] : alloc.job->group(alloc.task_group)->volumes) {
    const auto which = "I22: " + label(alloc) + " runs on " + machine.name;
    const auto offered = machine.node.host_volumes.find(request.source);
    if (offered == machine.node.host_volumes.end() || !machine.volumes.contains(offered->second.id)) {
      if (!excused) fleet.world.fail(which + " without its volume " + request.source);
      continue;
    }
    auto& store = machine.volumes.at(offered->second.id);
    auto& all = fleet.writes.of_volume[request.source];
    if (store != all && !excused)
      fleet.world.fail(which + " with " + std::to_string(store.size()) + " of the " +
                       std::to_string(all.size()) + " writes to " + request.source);
    fleet.writes.add(alloc, store);
    all.insert(all.end(), fleet.writes.count);
  }
}

// A restore may name an older copy as the volume. Then the newer one is still never deleted.
void replace_volume(Machine& machine, const std::string& id, std::optional<Store> data) {
  for (const auto write : machine.volumes[id])
    if ((!data || !data->contains(write)) && !has_other_copy(machine, id, write))
      return machine.fleet.world.fail("I22: " + machine.name + " deletes the only copy of write " +
                                      std::to_string(write) + " to a host volume");
  if (data)
    machine.volumes[id] = std::move(*data);
  else
    machine.volumes.erase(id);
}

std::string check_volume_left(const Machine& machine, const std::string& id) {
  const auto copy = machine.volumes.find(id);
  if (copy == machine.volumes.end() || machine.fleet.observed.volumes_displaced()) return "";
  const auto is_safe = [&](std::uint64_t write) { return has_other_copy(machine, id, write); };
  return std::ranges::all_of(copy->second, is_safe)
             ? ""
             : "I23: " + machine.name + " is reported as not needed, but has the only copy of a volume";
}

void Moves::look() {
  const auto& state = fleet_.observed.state();
  if (fleet_.observed.level() < core::kLevel4) return;
  if (state.job(job_key(Service::host)) && !state.job(job_key(Service::shared)))
    fleet_.submit(core::server::RegisterJob{job_of(Service::shared, 0), false, {}}, ignore_move_answer);
  core::model::each_volume_move(state, [this](const core::model::VolumeMove& move, core::Index) {
    const auto [known, fresh] = stages_.try_emplace(move.id, move.stage);
    if (std::exchange(known->second, move.stage) == move.stage && !fresh) return;
    fleet_.world.say("the move of " + move.label() + " from " + machine_name(move.source) + " to " +
                     machine_name(move.target) + " is " + std::string(core::to_word(move.stage)) + " " +
                     move.reason);
    if (move.active() && !calm_) interrupt(move);
  });
}

// Faults at random moments would rarely meet the short stages.
void Moves::interrupt(const core::model::VolumeMove& move) {
  auto& rng = fleet_.world.rng();
  const auto kind = rng.below(100);
  if (kind < 24)
    return mishaps_.strike_machine(*fleet_.machine_of(kind < 12 ? move.source : move.target), rng);
  if (kind < 28)
    return fleet_.submit(core::server::CancelVolumeMove{move.ns, move.volumes.front().id},
                         ignore_move_answer);
  if (auto* const leader = fleet_.cluster.leader(); kind < 34 && leader != nullptr && leader->alive())
    leader->cut_power(test::kCrashes[0]);
}

void Moves::strike(core::Rng rng) {
  if (!rng.chance(150) || fleet_.observed.level() < core::kLevel4) return;
  std::vector<core::model::MadeVolume> volumes;
  core::model::each_made_volume(fleet_.observed.state(), [&](const core::model::MadeVolume& volume,
                                                             const auto&) { volumes.push_back(volume); });
  if (volumes.empty()) return;
  const auto& volume = volumes[rng.below(volumes.size())];
  const auto target =
      rng.chance(500) ? core::NodeId{} : fleet_.machines[rng.below(fleet_.machines.size())]->node.id;
  fleet_.world.say("the operator moves the volume " + volume.name + " of " + machine_name(volume.node));
  fleet_.submit(core::server::MoveVolume{volume.ns, volume.id, core::make_uuid(rng), target},
                ignore_move_answer);
}

// A machine keeps its copy if it or the target was purged during the move, or if a restore has forgotten the
// move.
std::string Moves::check_converged() const {
  const auto& observed = fleet_.observed;
  const bool any_purged = std::ranges::any_of(
      fleet_.machines, [&](const auto& one) { return observed.was_purged(one->node.id); });
  std::string breach;
  core::model::each_volume_move(observed.state(), [&](const core::model::VolumeMove& move, core::Index) {
    if (move.active())
      breach = "I23: the move of " + move.label() + " is still " + std::string(core::to_word(move.stage));
  });
  core::model::each_made_volume(observed.state(), [&](const core::model::MadeVolume& volume, const auto&) {
    if (!volume.move.empty() || !volume.hold.empty())
      breach = "I23: volume " + volume.name + " is still held";
    for (const auto& machine : fleet_.machines)
      if (machine->node.id != volume.node && machine->volumes.contains(volume.id) &&
          observed.restores() == 0 && !any_purged)
        breach = "I23: " + machine->name + " still has a copy of volume " + volume.name;
  });
  return breach;
}

}  // namespace sim::fleet
