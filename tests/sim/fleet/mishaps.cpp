// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/fleet/mishaps.h"

#include "tests/sim/fleet/agent.h"

namespace sim::fleet {
namespace {

using namespace std::chrono_literals;

// Longer than the heartbeat TTL and a lease together.
constexpr core::Duration kShortMishap = 3s, kLongMishap = 50s;

}  // namespace

void Mishaps::strike_machine(core::Rng& rng) {
  strike_machine(*fleet_.machines[rng.below(fleet_.machines.size())], rng);
}

void Mishaps::strike_machine(Machine& machine, core::Rng& rng) {
  if (!machine.agent) return;
  const auto kind = rng.below(100);
  if (kind < 30) {
    machine.kill_agent();
  } else if (kind < 50) {
    machine.switch_off();
    if (auto* const server = machine.server(); server != nullptr && server->alive())
      server->cut_power(test::kCrashes[0]);
  } else if (kind < 70) {
    fleet_.world.say("the agent of " + machine.name + " is paused");
    machine.agent->pause();
  } else if (kind < 90) {
    fleet_.world.say(machine.name + " is cut off");
    machine.cut_off = true;
  } else if (const auto* leader = fleet_.cluster.leader()) {
    fleet_.world.say(machine.name + " is cut off from " + leader->name());
    machine.cut_from.insert(leader->name());
  }
  const auto most = rng.chance(500) ? kShortMishap : kLongMishap;
  fleet_.world.after(rng.jitter(most), [this, &machine] { heal(machine); });
}

void Mishaps::strike_task(core::Rng& rng) {
  auto& machine = *fleet_.machines[rng.below(fleet_.machines.size())];
  const auto running = machine.running();
  if (running.empty()) return;
  const auto& alloc = *running[rng.below(running.size())];
  const auto ignore = [](const core::Result<Answer>&) {};
  if (service_of(alloc) == Service::plugin || service_of(alloc) == Service::ingress ||
      service_of(alloc) == Service::backed || rng.chance(300)) {
    const auto& order = machine.launched.at(alloc.id);
    machine.processes.end(order.task, order.run, 1);
  } else if (rng.chance(500)) {
    fleet_.world.say("a user stops " + label(alloc));
    fleet_.submit(core::server::StopAlloc{alloc.id}, ignore);
  } else {
    fleet_.world.say("a user updates " + alloc.job_id.text);
    fleet_.submit(core::server::RegisterJob{job_of(service_of(alloc), ++edition_), false, {}}, ignore);
  }
}

void Mishaps::heal(Machine& machine) {
  if (machine.cut_off || !machine.cut_from.empty()) fleet_.world.say(machine.name + " is connected");
  machine.cut_off = false;
  machine.cut_from.clear();
  if (machine.agent && machine.agent->paused()) {
    fleet_.world.say("the agent of " + machine.name + " continues");
    machine.agent->resume();
  }
  if (!machine.kept_off) machine.start();
}

void Mishaps::heal() {
  for (const auto& machine : fleet_.machines) heal(*machine);
}

}  // namespace sim::fleet
