// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/client/checkers.h"

#include <algorithm>

#include "core/client/task_events.h"
#include "core/model/alloc/stopping/stop_time.h"
#include "tests/sim/client/allocs.h"

namespace sim::client {
namespace {

using core::model::Allocation;
using core::model::TaskStatus;

// The leader, the other tasks and the sidecars are stopped one after the other, and a start that is under way
// is answered first.
constexpr core::Duration kStoppedWithin = 3 * kKillTimeout + std::chrono::seconds(2);

// A client asks servers that were away again after up to a minute, and it first fetches what has changed.
bool may_lack_servers(const Machine& machine) {
  return machine.servers.away_until() > core::Instant{} &&
         machine.world.now() < machine.servers.away_until() + std::chrono::seconds(90);
}

bool is_poststop(const Allocation& alloc, const std::string& task) {
  return core::client::role_of(*core::client::task_of(alloc, task)) == core::client::Role::poststop;
}

// No value for what the servers have stopped: its poststop tasks run to their end.
std::optional<core::WallTime> limit_of(const Allocation& alloc) {
  const auto& limit = group_of(alloc).max_run_duration;
  return limit && !alloc.server_terminal() ? std::optional(alloc.create_time + *limit) : std::nullopt;
}

bool has_lost_a_task(const Allocation& alloc) {
  return std::ranges::any_of(alloc.task_states.unpack(), [&](const auto& one) {
    return one.second.failed || (one.second.state == TaskStatus::dead && runs_for_ever(alloc, one.first));
  });
}

bool has_process(const Allocation& alloc, const Processes& processes) {
  return std::ranges::any_of(group_of(alloc).tasks, [&](const auto& task) {
    return processes.runs({alloc.id, task.name});
  });
}

}  // namespace

std::string check_start(const core::client::StartTask& order, core::WallTime now) {
  const auto limit = limit_of(*order.alloc);
  return limit && *limit <= now ? order.task.alloc.text + " starts a task after its time has run out" : "";
}

std::string check_start_order(const Allocation& alloc, const Servers& servers, const Processes& processes) {
  if (servers.stops_elsewhere(alloc.name))
    return alloc.id.text + " starts while its predecessor runs on another node";
  for (const auto& [id, other] : servers.allocs())
    if (id != alloc.id && (other.name == alloc.name || port_of(other) == port_of(alloc)) &&
        has_process(other, processes))
      return alloc.id.text + " starts while " + id.text + ", which has its name or port, runs";
  return "";
}

std::string check_launch(const core::client::StartTask& order, const Machine& machine) {
  const auto& [id, task] = order.task;
  if (machine.servers.given_away(id) && !is_poststop(*order.alloc, task) && !may_lack_servers(machine))
    return id.text + " starts after the servers have given it to another node";
  for (const auto& saved : machine.disk.allocs)
    if (saved.alloc->id == id && saved.tasks.contains(task) && saved.tasks.at(task).run >= order.run)
      return "";
  return id.text + " starts before that is recorded";
}

std::string check_lease(const Allocation& alloc, const Machine& machine) {
  const auto time = core::model::time_to_end_unheard(alloc);
  if (!time || machine.world.now() < machine.servers.heard_at() + Servers::kTtl + Servers::kGrace + *time)
    return "";
  for (const auto& task : group_of(alloc).tasks)
    if (!is_poststop(alloc, task.name) && machine.processes.runs({alloc.id, task.name}))
      return alloc.id.text + " runs when the servers may start its replacement";
  return "";
}

std::string check_stopped(const Allocation& alloc, const Host* host, const Machine& machine) {
  if (!alloc.server_terminal() || host == nullptr || may_lack_servers(machine)) return "";
  const auto since = std::max(host->up_since(), machine.servers.stopped_at(alloc.id));
  return machine.world.now() - since > std::chrono::seconds(8) && machine.processes.runs({alloc.id, kMain})
             ? alloc.id.text + " still runs long after the servers have stopped it"
             : "";
}

std::string check_ended(const Allocation& alloc, const Processes& processes) {
  return alloc.client_terminal() && has_process(alloc, processes)
             ? alloc.id.text + " is reported as ended, and runs"
             : "";
}

std::string check_time_limit(const Allocation& alloc, const Host* host, const Processes& processes,
                             const World& world) {
  const auto limit = limit_of(alloc);
  if (!limit) return "";
  if (world.wall() < *limit && alloc.client_description == core::client::events::kRanOut)
    return alloc.id.text + " has failed for its time too early";
  if (host == nullptr || std::min(world.now() - host->up_since(), world.wall() - *limit) < kStoppedWithin)
    return "";
  for (const auto& task : group_of(alloc).tasks)
    if (processes.runs({alloc.id, task.name})) return alloc.id.text + " runs after its time has run out";
  return "";
}

std::string check_health(const Allocation& alloc, const Processes& processes, core::WallTime now) {
  if (!alloc.health.healthy) return "";
  if (!group_of(alloc).update) return alloc.id.text + " has a health and no deployment";
  const auto& update = *group_of(alloc).update;
  // While its engine is away, the end of a container cannot be known.
  if (alloc.is_healthy() && !is_container(alloc, kMain) &&
      processes.longest_run({alloc.id, kMain}) < update.min_healthy_time)
    return alloc.id.text + " is healthy before its task has run for min_healthy_time";
  if (alloc.is_unhealthy() && !has_lost_a_task(alloc) && now < alloc.create_time + update.healthy_deadline)
    return alloc.id.text + " is unhealthy before its deadline, and no task has failed";
  return "";
}

std::string check_settled(const Allocation& alloc, const Processes& processes) {
  if ((alloc.job->ends() || alloc.server_terminal()) && !alloc.client_terminal())
    return alloc.id.text + " has not ended";
  if (!alloc.terminal() && !waits_for_ever(alloc) && !processes.runs({alloc.id, kMain}))
    return alloc.id.text + " neither runs nor has failed";
  if (group_of(alloc).update && !alloc.server_terminal() && !alloc.health.healthy && !waits_for_ever(alloc))
    return alloc.id.text + " is neither healthy nor unhealthy";
  const auto states = alloc.task_states.unpack();
  for (const auto& task : group_of(alloc).tasks) {
    const auto told = states.find(task.name);
    const bool running = told != states.end() && told->second.state == TaskStatus::running;
    if (running != processes.runs({alloc.id, task.name}))
      return "the servers do not know whether " + alloc.id.text + "/" + task.name + " runs";
  }
  return "";
}

}  // namespace sim::client
