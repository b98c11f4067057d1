// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/fleet/detection.h"

#include <algorithm>
#include <utility>

namespace sim::fleet {
namespace {

using namespace std::chrono_literals;

// The longest wait of a new leader (tests/sim/server/node.cpp), and a partition of the servers.
constexpr core::Duration kNoticedWithin = 35s;

}  // namespace

void Detection::look() {
  const auto& servers = fleet_.cluster.nodes();
  const auto works = [](const auto& server) { return server->alive() && !server->paused(); };
  for (const auto& server : servers)
    if (works(server)) give_hints(*server);
  const auto steady = [&](const auto& server) { return works(server) || fleet_.cluster.retired(*server); };
  const auto* leader = fleet_.cluster.leader();
  const std::pair reign(leader ? leader->server().status().term : core::Term{}, fleet_.observed.restores());
  if (std::exchange(reign_, reign) != reign || leader == nullptr || !std::ranges::all_of(servers, steady))
    steady_since_ = fleet_.world.now();
  for (const auto& machine : fleet_.machines) {
    const auto node = fleet_.observed.state().node(machine->node.id);
    // A clone, or an agent that ends at once, can bring back a node. Then its silence begins anew.
    if (machine->answers() || !node || node->away()) answered_at_[machine->name] = fleet_.world.now();
    fleet_.require(check_noticed(*machine));
    fleet_.require(check_not_early(*machine));
  }
}

void Detection::give_hints(Node& server) {
  std::vector<core::server::FailedServer> failed;
  for (const auto& other : fleet_.cluster.nodes())
    if (!other->alive() || other->paused() || !fleet_.cluster.network().carries(other->id(), server.id()))
      failed.push_back({other->id(), other->name()});
  const std::pair hints(server.life(), failed);
  if (std::exchange(hints_[server.name()], hints) != hints)
    server.inform(core::server::ServersFailed{failed});
}

std::string Detection::check_noticed(const Machine& machine) const {
  const auto answered = answered_at_.find(machine.name);
  if (answered == answered_at_.end()) return "";
  const auto node = fleet_.observed.state().node(machine.node.id);
  const auto silent = fleet_.world.now() - std::max(answered->second, steady_since_);
  if (!node || node->away() || silent < kNoticedWithin) return "";
  return machine.name + " is silent, and is not taken for down";
}

std::string Detection::check_not_early(const Machine& machine) const {
  const auto node = fleet_.observed.state().node(machine.node.id);
  const auto& beat = machine.last_beat;
  if (!node || !node->away() || beat.sent < steady_since_) return "";
  const auto decided = fleet_.world.now() - (fleet_.world.wall() - node->status_updated_at);
  if (decided <= beat.answered || decided >= beat.sent + beat.ttl + kHeartbeatGrace) return "";
  return machine.name + " is taken for down within its time to live";
}

}  // namespace sim::fleet
