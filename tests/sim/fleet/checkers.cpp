// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/fleet/checkers.h"

#include <algorithm>

#include "core/features/machines/membership/ca_rotation.h"
#include "core/features/machines/membership/enrollment.h"
#include "core/model/volume/csi_rules.h"

namespace sim::fleet {
namespace {

using core::model::Allocation;

bool has_write(const Machine& machine, std::uint64_t write) {
  return std::ranges::any_of(machine.set_aside, [&](const Store& data) { return data.contains(write); }) ||
         std::ranges::any_of(machine.directories, [&](const auto& directory) {
           return directory.second && directory.second->contains(write);
         });
}

bool is_elsewhere(std::uint64_t write, const Fleet& fleet, const Machine* except) {
  return std::ranges::any_of(fleet.machines, [&](const auto& machine) {
    return machine.get() != except && has_write(*machine, write);
  });
}

// A removal by force names the loss of the disks that only that machine has.
bool is_given_up(const Allocation& alloc, std::uint64_t write, const Fleet& fleet) {
  const auto* machine = fleet.machine_of(alloc.node_id);
  return machine->has_lost_disk && fleet.observed.was_lost(alloc.id) && !is_elsewhere(write, fleet, machine);
}

// The last write that an ephemeral disk must have; 0: none. By the manual, the data stays behind if the disk
// does not migrate, if the copy fails, or if the allocation that had to pass it on was lost.
std::uint64_t write_to_inherit(const Allocation& alloc, const Fleet& fleet) {
  const auto& writes = fleet.writes;
  const bool migrates = service_of(alloc) == Service::migrating;
  for (const auto* one = &alloc;;) {
    if (const auto own = writes.of_alloc.find(one->id); own != writes.of_alloc.end())
      return one != &alloc && is_given_up(*one, own->second, fleet) ? 0 : own->second;
    if (writes.not_copied.contains(one->id) || (one != &alloc && fleet.observed.was_lost(one->id))) return 0;
    const auto previous = fleet.observed.alloc(*one->previous_allocation);
    if (!previous) break;
    if (!migrates && previous->node_id != one->node_id) return 0;
    one = previous.get();
  }
  const auto last = writes.of_name.find(alloc.name);
  if (!migrates || last == writes.of_name.end() || fleet.observed.was_lost(last->second.alloc)) return 0;
  return last->second.number;
}

std::uint64_t write_to_find(const Allocation& alloc, const Fleet& fleet) {
  const auto service = service_of(alloc);
  if (service == Service::migrating || service == Service::sticky) return write_to_inherit(alloc, fleet);
  if (has_host_volumes(service)) return 0;  // VolumeLedger checks more
  const auto last = fleet.writes.of_name.find(alloc.name);
  return last == fleet.writes.of_name.end() ? 0 : last->second.number;
}

std::string check_machine_converged(const Machine& machine) {
  const auto& state = machine.fleet.observed.state();
  const auto node = state.node(machine.node.id);
  if (!node || node->status != core::model::NodeStatus::ready) return machine.name + " is not ready";
  if (node->drain) return machine.name + " is still being drained";
  if (node->eligibility != core::model::Eligibility::eligible) return machine.name + " is not eligible";
  if (!machine.runs(Service::plugin)) return machine.name + " runs no plugin";
  const auto is_live = [&](const core::AllocId& id) {
    const auto alloc = state.alloc(id);
    return alloc && !alloc->terminal();
  };
  for (const auto& alloc : machine.running())
    if (!is_live(alloc->id)) return machine.name + " still runs " + label(*alloc);
  for (const auto& [alloc, record] : machine.mount_records)
    if (!is_live(alloc)) return machine.name + " has not released the volume of " + alloc.text.substr(0, 8);
  return "";
}

std::string check_service_converged(Service service, const Fleet& fleet) {
  const auto& state = fleet.observed.state();
  const auto job = state.job(job_key(service));
  if (!job) return "there is no job " + job_key(service).id.text;
  std::int64_t live = 0;
  for (const auto& alloc : state.allocs_of(job_key(service))) {
    if (alloc->terminal()) continue;
    ++live;
    const auto* machine = fleet.machine_of(alloc->node_id);
    const bool runs = machine != nullptr && machine->launched.contains(alloc->id) &&
                      machine->processes.runs(machine->launched.at(alloc->id).task);
    if (!runs || alloc->client_status != core::model::ClientStatus::running)
      return label(*alloc) + " on " + machine_name(alloc->node_id) + " is " +
             std::string(core::to_word(alloc->client_status)) +
             (runs ? " and has a process: " : " and has no process: ") + alloc->client_description;
    if (alloc->job->groups[0].tasks[0].env != job->groups[0].tasks[0].env)
      return label(*alloc) + " is outdated";
  }
  if (job->everywhere() || live == *job->groups[0].count * std::ssize(job->groups)) return "";
  return job->id.text + " has " + std::to_string(live) + " allocations";
}

}  // namespace

std::string check_one_instance(const Allocation& alloc, const Machine& machine) {
  const auto& fleet = machine.fleet;
  const auto service = service_of(alloc);
  if (service == Service::ingress) return "";
  const bool strict = service == Service::csi || service == Service::host || service == Service::leased;
  for (const auto& other : fleet.machines) {
    const bool here = other.get() == &machine;
    if (service == Service::plugin && !here) continue;
    for (const auto& running : other->running()) {
      if (here && service == Service::backed && service_of(*running) == service &&
          machine.mounted.at(running->id) == machine.mounted.at(alloc.id))
        return "I27: " + label(alloc) + " starts on " + machine.name + " while " + label(*running) +
               " writes to its volume";
      if (running->name != alloc.name) continue;
      // A job that the restored snapshot did not have does not wait ("Starts after a restore" in
      // docs/reference/backup-mechanics.md).
      if (!strict && running->job->create_index != alloc.job->create_index) continue;
      if (!strict && !here && (fleet.observed.was_away(*running) || fleet.observed.was_away(alloc))) continue;
      return "I19: " + label(alloc) + " starts on " + machine.name + " while " + label(*running) +
             " runs on " + other->name;
    }
  }
  return "";
}

std::string check_data_found(const Allocation& alloc, Machine& machine) {
  const auto write = write_to_find(alloc, machine.fleet);
  const auto* store = machine.store_of(alloc);
  if (write == 0 || (store != nullptr && store->contains(write))) return "";
  // After a restore a task goes on with the newest data that its node has.
  if (machine.fleet.observed.restores() > 0 && store != nullptr && store->upper_bound(write) != store->end())
    return "";
  return "I22: " + label(alloc) + " starts on " + machine.name +
         (store == nullptr || store->empty() ? " with empty storage"
                                             : " without write " + std::to_string(write));
}

std::string check_storage_stays(const Allocation& alloc, Machine& machine) {
  const auto service = service_of(alloc);
  if (service == Service::plugin || service == Service::leased || service == Service::ingress ||
      service == Service::named || has_host_volumes(service) || machine.store_of(alloc) != nullptr)
    return "";
  return "I22: " + label(alloc) + " runs on " + machine.name + " without its storage";
}

std::string check_nothing_deleted(const Store& data, const core::AllocId& alloc, const Machine& machine) {
  for (const auto write : data)
    if (!is_elsewhere(write, machine.fleet, nullptr))
      return "I22: " + machine.name + " deletes the only copy of write " + std::to_string(write) + ", of " +
             label(*machine.fleet.observed.alloc(alloc));
  return "";
}

std::string check_handed_over(const Machine& machine) {
  const auto& fleet = machine.fleet;
  const auto ended = "I23: " + machine.name + " is reported as drained, but ";
  for (const auto& alloc : machine.running())
    if (alloc->ns != core::model::kIngressNamespace || !alloc->job->everywhere() ||
        !fleet.observed.state().node(machine.node.id))  // a proxy outlasts a drain
      return ended + label(*alloc) + " runs there";
  if (!machine.mounts.empty()) return ended + "a volume is mounted there";
  for (const auto& alloc : fleet.observed.state().allocs_of(job_key(Service::migrating))) {
    const bool current =
        !alloc->terminal() || (alloc->next_allocation->empty() && alloc->desired_transition.migrate);
    const auto write = current ? write_to_inherit(*alloc, fleet) : 0;
    if (write != 0 && has_write(machine, write) && !is_elsewhere(write, fleet, &machine))
      return ended + "the data of " + label(*alloc) + " is only there";
  }
  return "";
}

std::string check_removed(const Machine& machine) {
  const auto& state = machine.fleet.observed.state();
  for (const auto& [id, data] : machine.volumes.directories)
    if (auto breach = machine.fleet.volumes.check_left(machine, id); !breach.empty()) return breach;
  if (state.node(machine.node.id)) return "I24: " + machine.name + " is removed, but has a node";
  const auto standing = core::server::standing_of(state, machine.certificate.member.id, false);
  return standing.removed ? "" : "I23: " + machine.name + " is removed, but its certificate is not revoked";
}

std::string check_no_vote(const core::ServerId& server, const Fleet& fleet) {
  const auto* leader = fleet.cluster.leader();
  const bool listed = leader != nullptr && leader->server().status().configuration.find(server) != nullptr;
  return listed ? "I23: a removed server is still one of the cluster's" : "";
}

std::string check_plugin_stops_last(const Allocation& stopped, const Machine& machine) {
  return service_of(stopped) == Service::plugin && machine.runs(Service::csi)
             ? "I24: " + machine.name + " stops its storage plugin while a task has a volume"
             : "";
}

std::string check_tasks_ended(const Machine& machine, bool plugins_too) {
  auto running = machine.running();
  // A proxy has a longer kill_timeout than the other tasks, so it gets the time of the plugins.
  if (!plugins_too)
    std::erase_if(running, [](const auto& alloc) {
      return service_of(*alloc) == Service::plugin || service_of(*alloc) == Service::ingress;
    });
  return running.empty()
             ? ""
             : "I24: " + machine.name + " knows that it is removed, and runs " + label(*running[0]);
}

std::string check_clone_admitted(const Machine& clone) {
  if (clone.origin->was_silent || clone.fleet.observed.was_away(clone.node.id, clone.origin->cloned_at))
    return "";
  return "I24: " + clone.name + " has taken the node of a machine that answers";
}

std::string check_one_identity(const Fleet& fleet) {
  std::set<core::NodeId> bound;
  for (const auto& member : core::server::members_of(fleet.observed.state()))
    if (!member.removed && !member.node.empty() && !bound.insert(member.node).second)
      return "I24: two members have the node of " + machine_name(member.node);
  return "";
}

std::string check_converged(const Fleet& fleet) {
  if (!fleet.observed.begun() || fleet.cluster.leader() == nullptr) return "nobody leads";
  for (const auto& machine : fleet.machines)
    if (auto breach = check_machine_converged(*machine); !breach.empty()) return breach;
  for (const auto service : kServices)
    if (auto breach = check_service_converged(service, fleet); !breach.empty()) return breach;
  const auto volume = core::model::find_csi_volume(fleet.observed.state(), "default", kVolume);
  if (!volume || volume->claims.size() != 1) return "the volume does not have one claim";
  const auto writer = fleet.observed.state().alloc(volume->claims.begin()->first);
  return writer && !writer->terminal() ? "" : "the volume's claim is not that of its writer";
}

}  // namespace sim::fleet
