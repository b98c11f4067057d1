// SPDX-License-Identifier: MPL-2.0
#include "core/features/maintenance/server/fitness.h"

#include <algorithm>
#include <format>
#include <set>

#include "core/base/limits/maintenance.h"
#include "core/features/volumes/model/standby.h"

namespace core::maintenance {
namespace {

constexpr Duration kServerHeardWithin = 3s;
constexpr std::uint64_t kServerLagMax = 250;  // entries of the log

const ServerState* find_server(const Servers& servers, const ServerId& id) {
  const auto found = std::ranges::find(servers, id, &ServerState::id);
  return found == servers.end() ? nullptr : &*found;
}

bool is_ready(const model::StateView& view, const NodeId& id) {
  const auto node = view.node(id);
  return node && node->status == model::NodeStatus::ready;
}

bool works(const model::StateView& view, const model::Allocation& alloc) {
  if (alloc.client_status != model::ClientStatus::running || !is_ready(view, alloc.node_id)) return false;
  if (alloc.task_states.untroubled()) return true;
  return std::ranges::all_of(alloc.task_states.unpack(), [](const auto& task) {
    const auto& state = task.second;
    return state.checks.empty() && (state.state != model::TaskStatus::pending || !state.started_at.at.set());
  });
}

std::int64_t working_instances(const model::StateView& view, const model::JobKey& job) {
  return std::ranges::count_if(view.pick_of(job, model::is_live),
                               [&](const auto& alloc) { return works(view, *alloc); });
}

// An owner may stop or shrink a job meanwhile.
std::int64_t instances_wanted(const model::StateView& view, const Baseline::Job& before) {
  const auto job = view.job(before.job);
  if (!job || job->stop) return 0;
  if (job->any_group_everywhere()) return before.healthy;
  std::int64_t count = 0;
  for (const auto& group : job->groups) count += group.count.value_or(1);
  return std::min(count, before.healthy);
}

bool has_current_standby(const model::StateView& view, const model::DynamicHostVolume& volume) {
  const auto* standby = model::usable_standby(view, volume);
  return standby != nullptr && standby->status.current;
}

}  // namespace

Servers servers_of(const raft::StatusReport& raft, const model::StateView& view, Instant now) {
  Servers out;
  for (const auto& peer : raft.configuration.peers) {
    const auto* machine = view.get<Machine>(MachineStatus::machine_id({}, peer.id));
    const bool leads = raft.leader == peer.id;
    const auto follows = [&](const raft::PeerStatus& one) {
      return one.peer.id == peer.id && one.heard_at && now - *one.heard_at <= kServerHeardWithin &&
             one.match.value + kServerLagMax >= raft.commit.value;
    };
    out.push_back({peer.id, machine != nullptr ? machine->status.name : peer.address, peer.voter, leads,
                   leads || std::ranges::any_of(raft.peers, follows)});
  }
  return out;
}

bool is_member(const model::StateView& view, const Servers& servers, const MachineStatus& machine) {
  return machine.server.empty() ? view.node(machine.node) != nullptr
                                : find_server(servers, machine.server) != nullptr;
}

bool is_up(const model::StateView& view, const Servers& servers, const MachineStatus& machine) {
  const auto* server = find_server(servers, machine.server);
  return (machine.server.empty() || (server != nullptr && server->healthy)) &&
         (machine.node.empty() || is_ready(view, machine.node));
}

std::vector<const Machine*> machines_of(const model::StateView& view, const Servers& servers) {
  std::vector<const Machine*> out;
  view.each<Machine>([&](const Machine& machine) {
    if (is_member(view, servers, machine.status)) out.push_back(&machine);
  });
  std::ranges::stable_sort(out, {}, [&](const Machine* machine) {
    const auto* server = find_server(servers, machine->status.server);
    return std::pair<int, std::string_view>(server == nullptr ? 0
                                            : server->leader  ? 2
                                                              : 1,
                                            machine->status.name);
  });
  return out;
}

Baseline baseline_of(const model::StateView& view, const std::vector<Current>& machines) {
  std::set<NodeId> nodes;
  std::set<model::JobKey> jobs;
  for (const auto& machine : machines) {
    if (machine.node.empty()) continue;
    nodes.insert(machine.node);
    for (const auto& alloc : view.pick_on(machine.node, model::is_live))
      if (alloc->job && !alloc->job->ends() && jobs.size() < limits::kAwaitedJobsMax)
        jobs.insert(alloc->job_key());
  }
  Baseline out;
  for (const auto& job : jobs) out.jobs.push_back({job, working_instances(view, job)});
  view.each<model::DynamicHostVolume>([&](const model::DynamicHostVolume& volume) {
    if (volume.standby && has_current_standby(view, volume) &&
        (nodes.contains(volume.node) || nodes.contains(model::standby_of(view, volume)->node)))
      out.volumes.push_back(volume.ns + "/" + volume.id);
  });
  return out;
}

std::string check_servers(const Servers& servers) {
  const auto ill = std::ranges::find(servers, false, &ServerState::healthy);
  return ill == servers.end() ? "" : "server " + ill->name + " does not follow the leader";
}

std::string check_recovered(const model::StateView& view, const Servers& servers, const Campaign& campaign) {
  if (auto amiss = check_servers(servers); !amiss.empty()) return amiss;
  if (const auto voters = std::ranges::count(servers, true, &ServerState::voter);
      voters < campaign.baseline.voters)
    return std::format("only {} of {} servers vote", voters, campaign.baseline.voters);
  for (const auto& machine : campaign.current)
    if (!machine.node.empty() && !is_ready(view, machine.node))
      return "node " + machine.name + " is not ready";
  for (const auto& before : campaign.baseline.jobs)
    if (const auto wanted = instances_wanted(view, before), now = working_instances(view, before.job);
        now < wanted)
      return std::format("job {} has {} of its {} healthy instances", before.job.id.text, now, wanted);
  for (const auto& name : campaign.baseline.volumes)
    if (const auto* volume = view.get<model::DynamicHostVolume>(name);
        volume != nullptr && volume->standby && !has_current_standby(view, *volume))
      return "volume " + volume->name + " has no current standby";
  return "";
}

}  // namespace core::maintenance
