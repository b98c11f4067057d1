// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/isolation.h"

#include <algorithm>
#include <utility>

#include "core/client/contact.h"
#include "core/client/server_choice.h"

namespace sim {
namespace {

using namespace std::chrono_literals;
using core::client::ServerChoice;
using core::server::Answer;

constexpr std::size_t kIsolatedClients = 3;
constexpr core::Duration kToRegister = 10s;
// Longer than the longest TTL with its grace period, which is also the TTL after an election.
constexpr core::Duration kIsolatedFor = 20s;
constexpr core::Duration kLookEvery = 100ms, kOneWayMost = 10ms;

}  // namespace

// Does with events what agent/client/link/server_link and server_rounds do with RPC.
class Isolation::Client {
 public:
  Client(World& world, std::vector<Node*> servers, std::size_t number, core::Rng rng)
      : world_(world), servers_(std::move(servers)), rng_(rng), contact_(rng_.fork()), choice_(rng_.fork()) {
    node_.id = core::NodeId{"cccccccc-0000-4000-8000-00000000000" + std::to_string(number)};
    node_.secret_id = "dddddddd-0000-4000-8000-00000000000" + std::to_string(number);
    node_.name = "isolated-" + std::to_string(number);
    node_.datacenter = "apart";  // no job runs there
    node_.attributes = core::model::StringMap({{"kernel.name", "linux"}, {"unique.hostname", node_.name}});
    node_.status = core::model::NodeStatus::ready;
    wake();
  }
  const core::model::Node& node() const { return node_; }

 private:
  core::client::Now now() const { return {world_.now(), world_.wall()}; }

  void wake() {
    step(ServerChoice::Woke{}, {});
    std::vector<core::client::Request> send;
    contact_.wake(now(), send);
    begin(send);
    world_.after(kLookEvery, [this] { wake(); });
  }

  void begin(const std::vector<core::client::Request>& send) {
    if (send.empty()) return;
    registers_ = std::holds_alternative<core::client::Register>(send.front());
    ServerChoice::Begun begun{.servers = {}, .ttl = ttl_};
    for (const auto* server : servers_) begun.servers.push_back(server->name());
    step(begun, {});
  }

  void step(const ServerChoice::Input& input, core::Duration ttl) {
    const auto out = choice_.step(input, world_.now());
    if (out.ask) ask(*out.ask);
    if (out.verdict) end(*out.verdict, ttl);
  }

  void ask(const std::string& name) {
    auto* server =
        *std::find_if(servers_.begin(), servers_.end(), [&](auto* one) { return one->name() == name; });
    core::server::Command command = core::server::RegisterNode{node_};
    if (!registers_)
      command = core::server::UpdateNodeStatus{
          .node = node_.id, .secret_id = node_.secret_id, .status = core::model::NodeStatus::ready};
    const auto answered = [this, name, round = round_](const core::Result<Answer>& answer) {
      world_.after(rng_.jitter(kOneWayMost), [this, name, round, answer] {
        if (round != round_) return;
        if (answer.ok()) return step(ServerChoice::Answered{name, core::ok_status()}, answer->heartbeat_ttl);
        step(ServerChoice::Answered{name, answer.error()}, {});
      });
    };
    world_.after(rng_.jitter(kOneWayMost),
                 [server, command, answered] { server->submit(command, answered); });
  }

  void end(const ServerChoice::Verdict& verdict, core::Duration ttl) {
    ++round_;
    std::vector<core::client::Request> send;
    if (verdict.status.ok()) ttl_ = ttl;
    if (verdict.status.ok() && registers_)
      contact_.on_registered(verdict.next_beat(ttl), now(), send);
    else if (verdict.status.ok())
      contact_.on_heartbeat(verdict.next_beat(ttl), now());
    else if (registers_)
      contact_.on_register_failed(now());
    else
      contact_.on_heartbeat_failed(verdict.status.error(), now(), send);
    begin(send);
  }

  World& world_;
  std::vector<Node*> servers_;  // the preferred one first
  core::Rng rng_;
  core::model::Node node_;
  core::client::Contact contact_;
  ServerChoice choice_;
  core::Duration ttl_{};
  bool registers_ = false;   // in the current round
  std::uint64_t round_ = 0;  // answers of earlier rounds are dropped
};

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
    clients_.push_back(std::make_unique<Client>(world_, servers, number, rng_.fork()));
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
  for (const auto& client : clients_) {
    const auto node = leader->server().view()->node(client->node().id);
    if (!node || node->status != core::model::NodeStatus::ready)
      return world_.fail(client->node().name + " is not ready, though it reaches servers that have a leader");
  }
}

}  // namespace sim
