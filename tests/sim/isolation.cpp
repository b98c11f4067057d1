// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/isolation.h"

#include "tests/sim/overload/beating_client.h"

namespace sim {
namespace {

using namespace std::chrono_literals;

constexpr std::size_t kIsolatedClients = 3;
constexpr core::Duration kToRegister = 10s;
// Longer than the longest TTL with its grace period, which is also the TTL after an election.
constexpr core::Duration kIsolatedFor = 20s;
constexpr core::Duration kLookEvery = 100ms;

}  // namespace

Isolation::Isolation(World& world, Cluster& cluster)
    : world_(world), cluster_(cluster), rng_(world.rng().fork()) {}
Isolation::~Isolation() = default;

void Isolation::run() {
  std::vector<Node*> servers;
  for (const auto& server : cluster_.nodes()) servers.push_back(server.get());
  rng_.shuffle(servers);
  const auto cut = static_cast<std::ptrdiff_t>(1 + rng_.below((servers.size() - 1) / 2));
  const std::vector<Node*> minority(servers.begin(), servers.begin() + cut);
  // The first client prefers all servers of the minority to the others.
  for (std::size_t number = 0; number < kIsolatedClients; ++number) {
    clients_.push_back(std::make_unique<BeatingClient>(world_, servers, number, rng_.fork()));
    rng_.shuffle(servers);
  }
  world_.run_until(world_.now() + kToRegister);
  isolate(minority);
  for (const auto until = world_.now() + kIsolatedFor; world_.now() < until && world_.broken().empty();) {
    check_nodes();
    world_.run_until(world_.now() + kLookEvery);
  }
}

void Isolation::isolate(const std::vector<Node*>& minority) {
  for (auto* server : minority) {
    const bool hangs = rng_.chance(400);
    world_.say(server->name() + (hangs ? " hangs" : " is cut off") + " while clients use it");
    if (hangs) server->pause();
    for (const auto& other : cluster_.nodes()) {
      if (other.get() == server) continue;
      cluster_.network().cut(server->id(), other->id());
      cluster_.network().cut(other->id(), server->id());
    }
  }
}

void Isolation::check_nodes() {
  const auto* leader = cluster_.leader();
  if (leader == nullptr) return;
  for (const auto& client : clients_) client->check_ready(*leader);
}

}  // namespace sim
