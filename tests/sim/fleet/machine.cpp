// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/fleet/machine.h"

#include <algorithm>

#include "core/model/settings/cluster_level.h"
#include "tests/sim/fleet/agent.h"
#include "tests/sim/fleet/checkers.h"
#include "tests/support/builders.h"

namespace sim::fleet {

Machine::Machine(Fleet& in, std::size_t number)
    : fleet(in),
      name("node-" + std::to_string(number)),
      node(test::NodeBuilder(number)
               .status(core::model::NodeStatus::initializing)
               .attribute(core::model::kLevelAttribute, to_string(core::kOwnLevel))
               .attribute("plugins.host_volume.mkdir.version", "1")
               .build()),
      processes(in.world) {
  processes.calm();
}

Machine::~Machine() = default;

void Machine::start() {
  if (agent) return;
  fleet.world.say("the agent of " + name + " starts");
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
}

bool Machine::answers() const { return agent && !agent->paused() && !cut_off; }

void Machine::launch(const core::client::StartTask& order) {
  fleet.world.say(name + " starts " + label(*order.alloc));
  fleet.require(check_one_instance(*order.alloc, *this));
  fleet.require(check_data_found(*order.alloc, *this));
  launched.insert_or_assign(order.task.alloc, order);
  processes.start(order);
  if (auto* const store = store_of(*order.alloc)) fleet.writes.add(*order.alloc, *store);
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

Store* Machine::store_of(const core::model::Allocation& alloc) {
  switch (service_of(alloc)) {
    case Service::migrating:
    case Service::sticky: {
      const auto directory = directories.find(alloc.id);
      return directory != directories.end() && directory->second ? &*directory->second : nullptr;
    }
    case Service::host:
      return host_volume ? &*host_volume : nullptr;
    case Service::csi:
      return mounts.contains(alloc.id) ? &fleet.disks.data : nullptr;
    case Service::plugin:
    case Service::leased:
      return nullptr;
  }
  UNREACHABLE();
}

void Machine::write() {
  for (const auto& alloc : running()) {
    fleet.require(check_storage_stays(*alloc, *this));
    if (auto* const store = store_of(*alloc)) fleet.writes.add(*alloc, *store);
  }
}

void Machine::replace_data(const core::AllocId& alloc, std::optional<Store> data) {
  const auto before = std::exchange(directories[alloc], std::move(data));
  if (before) fleet.require(check_nothing_deleted(*before, alloc, *this));
}

}  // namespace sim::fleet
