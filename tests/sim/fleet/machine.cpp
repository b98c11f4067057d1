// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/fleet/machine.h"

#include <algorithm>

#include "core/client/disks/disk_offer.h"
#include "core/model/node/advertised.h"
#include "core/model/node/instance.h"
#include "core/model/settings/cluster_level.h"
#include "tests/sim/fleet/agent.h"
#include "tests/sim/fleet/checkers.h"
#include "tests/support/builders.h"

namespace sim::fleet {
namespace {

void set_attribute(core::model::Node& node, std::string_view key, std::string value) {
  auto all = node.attributes.to_map();
  all[std::string(key)] = std::move(value);
  node.attributes = core::model::StringMap(all);
}

// Its allocations have written all that they reserve. The node must not offer that as used twice.
void offer_disk(Machine& machine) {
  const auto whole = machine.node.resources.disk_mb;
  auto free = whole;
  for (const auto& one : machine.disk.allocs)
    if (!one.alloc->server_terminal()) free -= one.alloc->shared->disk_mb;
  const auto offer = core::client::disk_to_offer(free, machine.remembered_disk_mb, machine.disk);
  if (offer.remember) machine.remembered_disk_mb = offer.mb;
  if (offer.mb != whole)
    machine.fleet.world.fail("I9: " + machine.name + " offers " + std::to_string(offer.mb) +
                             " MB of its disk");
}

}  // namespace

Machine::Machine(Fleet& in, std::string called, core::model::Node as)
    : fleet(in), name(std::move(called)), node(std::move(as)), processes(in.world) {
  processes.calm();
  volumes.missing = in.world.rng().chance(300) ? core::limits::kGiB : 0;
  volumes.fails = [this] { return fleet.troubled && fleet.world.rng().chance(20); };
  volumes.on_erased = [this](const Store& data) { fleet.volumes.on_erased(*this, data); };
}

// The first machines are also those of the servers.
Machine::Machine(Fleet& in, std::size_t number)
    : Machine(in, "node-" + std::to_string(number),
              test::NodeBuilder(number)
                  .status(core::model::NodeStatus::initializing)
                  .attribute(core::model::kLevelAttribute, to_string(core::kOwnLevel))
                  .attribute("plugins.host_volume.mkdir.version", "1")
                  .attribute(core::model::kStandbyAttribute, "true")
                  .attribute(core::model::kSnapshotsAttribute, "true")
                  .attribute("network.modes", "bridge")
                  .driver(in.has_containers ? "docker" : "exec")
                  .build()) {
  node.http_addr = "192.0.2." + std::to_string(number) + ":4646";
  if (const auto& servers = in.cluster.nodes(); number <= servers.size())
    set_attribute(node, core::model::kServerAttribute, servers[number - 1]->id().text);
}

std::unique_ptr<Machine> Machine::clone() const {
  auto copy =
      std::make_unique<Machine>(fleet, "clone " + std::to_string(fleet.clones.size()) + " of " + name, node);
  copy->node.http_addr = "192.0.2.100:4646";
  copy->certificate = certificate;
  copy->disk = disk;
  copy->remembered_disk_mb = remembered_disk_mb;
  copy->rebooted = true;
  copy->directories = directories;
  copy->volumes.directories = volumes.directories;
  copy->volumes.marked = volumes.marked;
  copy->volumes.baselines = volumes.baselines;
  copy->volumes.remembered = volumes.remembered;
  copy->mount_records = mount_records;
  for (const auto& [id, order] : launched) copy->lost_runs.emplace(id, order.run);
  copy->origin = {fleet.world.now()};
  return copy;
}

std::unique_ptr<Machine> Machine::after_reset(std::size_t number) const {
  auto next = std::make_unique<Machine>(fleet, number);
  next->volumes.directories = volumes.directories;
  next->volumes.marked = volumes.marked;
  next->volumes.trashed = volumes.trashed;
  next->volumes.baselines = volumes.baselines;
  next->volumes.pooled = volumes.pooled;
  next->pool.received = pool.received;
  next->snapshots.series = snapshots.series;
  next->snapshots.data = snapshots.data;
  next->leased_volumes = leased_volumes;
  next->standby_orders = standby_orders;
  next->workplaces = workplaces;
  return next;
}

Machine::~Machine() = default;

void Machine::start() {
  if (agent) return;
  fleet.world.say("the agent of " + name + " starts");
  if (server() == nullptr) set_attribute(node, core::model::kServerAttribute, "");
  set_attribute(node, core::model::kInstanceAttribute, name + ", boot " + std::to_string(boots));
  ++agents;
  offer_disk(*this);
  agent = std::make_unique<Agent>(*this);
}

void Machine::kill_agent() {
  if (agent) fleet.world.say("the agent of " + name + " ends");
  agent.reset();
}

void Machine::switch_off() {
  kill_agent();
  fleet.world.say(name + " is off");
  for (const auto& alloc : running()) {
    const auto& order = launched.at(alloc->id);
    lost_runs.emplace(alloc->id, order.run);
    processes.end(order.task, order.run, 137);
  }
  mounts.clear();
  group_addresses.clear();
  ++boots;
  rebooted = true;
}

Node* Machine::server() const {
  for (const auto& one : fleet.cluster.nodes())
    if (node.attributes.find(core::model::kServerAttribute) == one->id().text && !fleet.cluster.retired(*one))
      return one.get();
  return nullptr;
}

bool Machine::answers() const { return agent && !agent->paused() && !cut_off; }

void Machine::launch(const core::client::StartTask& order) {
  fleet.world.say(name + " starts " + label(*order.alloc));
  if (origin) return fleet.world.fail("I24: " + name + " starts a task");
  fleet.require(check_one_instance(*order.alloc, *this));
  fleet.require(check_data_found(*order.alloc, *this));
  launched.insert_or_assign(order.task.alloc, order);
  leases[order.task.alloc] = {};
  processes.start(order);
  if (auto* const store = store_of(*order.alloc)) fleet.writes.add(*order.alloc, *store);
  if (has_host_volumes(service_of(*order.alloc))) fleet.volumes.write(*this, *order.alloc);
}

void Machine::keep_lease(const core::AllocId& alloc, const core::client::LeaseWatchdog::Input& input) {
  using Watchdog = core::client::LeaseWatchdog;
  const auto order = launched.find(alloc);
  if (order == launched.end() || !processes.runs(order->second.task)) return;
  auto& world = fleet.world;
  auto& watchdog = leases.at(alloc);
  const auto before = watchdog.next_deadline();
  const auto output = watchdog.step(input, world.now());
  const auto& [task, run, placed] = order->second;
  if (output != Watchdog::Output::nothing && lapsed_runs.emplace(alloc, run).second)
    world.say("the lease of " + label(*placed) + " has run out");
  if (output == Watchdog::Output::kill) return processes.end(task, run, 137);
  if (output == Watchdog::Output::signal && world.rng().chance(500)) return processes.end(task, run, 130);
  if (const auto next = watchdog.next_deadline(); next && next != before)
    world.after(std::max(*next - world.now(), core::Duration(1)),
                [this, alloc] { keep_lease(alloc, Watchdog::Woke{}); });
}

std::vector<core::model::AllocPtr> Machine::running() const {
  std::vector<core::model::AllocPtr> out;
  for (const auto& [id, order] : launched)
    if (processes.runs(order.task)) out.push_back(order.alloc);
  return out;
}

bool Machine::runs(Service service) const {
  return std::ranges::any_of(launched, [&](const auto& item) {
    return service_of(*item.second.alloc) == service && processes.runs(item.second.task);
  });
}

bool Machine::runs_on(const std::string& volume_id) const {
  return std::ranges::any_of(running(), [&](const core::model::AllocPtr& alloc) {
    return mounted.contains(alloc->id) && std::ranges::any_of(mounted.at(alloc->id), [&](const auto& one) {
             return one.second == volume_id;
           });
  });
}

Store* Machine::store_of(const core::model::Allocation& alloc) {
  switch (service_of(alloc)) {
    case Service::migrating:
    case Service::sticky: {
      const auto directory = directories.find(alloc.id);
      return directory != directories.end() && directory->second ? &*directory->second : nullptr;
    }
    case Service::csi:
      return mounts.contains(alloc.id) ? &fleet.disks.data : nullptr;
    case Service::host:
    case Service::shared:
    case Service::plugin:
    case Service::leased:
    case Service::ingress:
    case Service::named:
    case Service::backed:
    case Service::composed:
      return nullptr;
  }
  UNREACHABLE();
}

void Machine::write() {
  for (const auto& alloc : running()) {
    fleet.require(check_storage_stays(*alloc, *this));
    if (auto* const store = store_of(*alloc)) fleet.writes.add(*alloc, *store);
    if (has_host_volumes(service_of(*alloc))) fleet.volumes.write(*this, *alloc);
  }
}

void Machine::replace_data(const core::AllocId& alloc, std::optional<Store> data) {
  const auto before = std::exchange(directories[alloc], std::move(data));
  if (before && !origin) fleet.require(check_nothing_deleted(*before, alloc, *this));
}

}  // namespace sim::fleet
