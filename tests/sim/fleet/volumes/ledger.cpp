// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/fleet/volumes/ledger.h"

#include "core/model/settings/epochs.h"
#include "tests/sim/fleet/fleet.h"

namespace sim::fleet {

// A restore away from a node that may still run says that its further writes are lost.
bool VolumeLedger::is_given_up(const core::model::VolumeMark& copy) const {
  const auto& state = fleet_.observed.state();
  const auto until = given_up_.find({copy.volume.id, copy.generation().id});
  if (until == given_up_.end() || copy.epoch > until->second) return false;
  const auto volume = core::model::find_dynamic_host_volume(state, copy.volume.ns, copy.volume.id);
  return !volume || volume->generation.id != copy.generation().id ||
         volume->hold == core::model::VolumeHold::restore ||
         copy.epoch != core::model::Epochs::of(state).current();
}

void VolumeLedger::write(Machine& machine, const core::model::Allocation& alloc, bool surely) {
  const auto which = "I27: " + label(alloc) + " runs on " + machine.name;
  const bool first = !fleet_.writes.of_alloc.contains(alloc.id) &&
                     alloc.alloc_modify_index >= core::model::Epochs::of(fleet_.observed.state()).current();
  for (const auto& [name, id] : machine.mounted.at(alloc.id)) {
    if (!machine.volumes.directories.contains(id))
      return fleet_.world.fail(which + " without its volume " + name);
    if (machine.closed.contains({alloc.ns, name})) continue;
    auto& store = machine.volumes.directories.at(id);
    if (service_of(alloc) == Service::composed && !surely && !has_task_writes(store) &&
        expected_[name].empty() && !fleet_.world.rng().chance(2))
      continue;
    fleet_.writes.add(alloc, store);
    const auto mark = machine.volumes.mark(id).value();
    if (mark && mark->state != core::model::MarkState::live)
      return fleet_.world.fail(which + " on a copy of " + name + " that is " +
                               std::string(core::to_word(mark->state)));
    if (mark && fenced_.contains(
                    {id, mark->generation().id, core::model::Epochs::of(fleet_.observed.state()).current()}))
      return fleet_.world.fail("I19: " + label(alloc) + " writes on " + machine.name +
                               " after the failover of " + name);
    if (mark && is_given_up(*mark)) continue;
    // A task that its node had before a restore of the servers may go on in a fork, which check_converged()
    // judges.
    const bool may_fork = fleet_.observed.restores() > 0 && !first;
    // So may a namesake that a command has brought back.
    const bool chosen =
        fleet_.observed.restores() > 0 && was_commanded(name) && mark && !mark->generation().id.empty();
    for (const auto& [earlier, volume] : expected_[name])
      if (!store.contains(earlier) && !(chosen && volume != id) &&
          !(may_fork && (volume != id || was_commanded(name))))
        return fleet_.world.fail(which + " without write " + std::to_string(earlier) + " to " + name);
    expected_[name][fleet_.writes.count] = id;
  }
}

void VolumeLedger::give_up(const core::model::DynamicHostVolume& volume, const Store& kept) {
  commanded_.insert(volume.name);
  std::erase_if(expected_[volume.name],
                [&](const auto& one) { return one.second == volume.id && !kept.contains(one.first); });
  for (const auto& ancestor : volume.generation.ancestors) {
    auto& until = given_up_[{volume.id, ancestor.id}];
    until = std::max(until, ancestor.until);
  }
}

void VolumeLedger::give_up(const core::model::DynamicHostVolume& volume) {
  auto gone = volume;
  gone.generation =
      volume.generation.successor("", core::model::Epochs::of(fleet_.observed.state()).current());
  give_up(gone, {});
}

void VolumeLedger::fence(const core::model::DynamicHostVolume& volume) {
  fenced_.emplace(volume.id, volume.origin->generation,
                  core::model::Epochs::of(fleet_.observed.state()).current());
}

void VolumeLedger::give_up_lost(const std::string& name) {
  commanded_.insert(name);
  std::erase_if(expected_[name],
                [&](const auto& one) { return waived_.contains(one.first) && !is_in_a_volume(one.first); });
}

bool VolumeLedger::is_in_a_volume(std::uint64_t write) const {
  for (const auto& machine : fleet_.machines)
    for (const auto& [id, data] : machine->volumes.directories)
      if (data.contains(write) && machine->volumes.remembered.contains(id)) return true;
  return false;
}

bool VolumeLedger::is_elsewhere(std::uint64_t write, const Machine* except) const {
  return std::ranges::any_of(
      fleet_.machines, [&](const auto& other) { return other.get() != except && other->volumes.has(write); });
}

void VolumeLedger::on_erased(const Machine& machine, const Store& data) const {
  for (const auto write : data)
    if (!waived_.contains(write) && !is_elsewhere(write, nullptr))
      return fleet_.world.fail("I28: " + machine.name + " deletes the only copy of write " +
                               std::to_string(write) + " to a host volume");
}

std::string VolumeLedger::check_left(const Machine& machine, const std::string& id) const {
  for (const auto& [name, writes] : expected_)
    for (const auto& [write, volume] : writes)
      if (volume == id && machine.volumes.has(write) && !waived_.contains(write) &&
          !is_elsewhere(write, &machine))
        return "I23: " + machine.name + " is reported as not needed, but has the only copy of volume " + name;
  return "";
}

std::string VolumeLedger::check_converged() const {
  for (const auto& [name, writes] : expected_) {
    Store live;
    for (const auto& machine : fleet_.machines)
      for (const auto& alloc : machine->running())
        if (const auto& mounted = machine->mounted[alloc->id]; mounted.contains(name))
          live = machine->volumes.directories.at(mounted.at(name));
    for (const auto& [write, id] : writes)
      if (!live.contains(write))
        return "I28: write " + std::to_string(write) + " to " + name +
               " is not in the live copy, and no command has named its loss";
  }
  return "";
}

}  // namespace sim::fleet
