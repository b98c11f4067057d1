// SPDX-License-Identifier: MPL-2.0
// A client that only registers and sends heartbeats. It does with events what agent/client/link/server_link
// and server_rounds do with RPC.
#pragma once

#include <algorithm>
#include <utility>

#include "core/client/contact.h"
#include "core/client/server_choice.h"
#include "core/model/settings/cluster_level.h"
#include "tests/sim/server/node.h"

namespace sim {

class BeatingClient {
 public:
  BeatingClient(World& world, std::vector<Node*> servers, std::size_t number, core::Rng rng)
      : world_(world), servers_(std::move(servers)), rng_(rng), contact_(rng_.fork()), choice_(rng_.fork()) {
    node_.id = core::NodeId{"cccccccc-0000-4000-8000-000000000" + std::to_string(100 + number)};
    node_.secret_id = "dddddddd-0000-4000-8000-000000000" + std::to_string(100 + number);
    node_.name = "beating-" + std::to_string(number);
    node_.datacenter = "apart";  // no job runs there
    node_.attributes = core::model::StringMap({{"kernel.name", "linux"},
                                               {"unique.hostname", node_.name},
                                               {core::model::kLevelAttribute, to_string(core::kOwnLevel)}});
    node_.status = core::model::NodeStatus::ready;
    wake();
  }
  // Fails the run if its node is not ready according to this leader.
  void check_ready(const Node& leader) const {
    const auto node = leader.server().view()->node(node_.id);
    if (!node || node->status != core::model::NodeStatus::ready)
      world_.fail(node_.name + " is not ready, though it reaches servers that have a leader");
  }
  bool uses(const Node& server) const { return choice_.in_use() == server.name(); }
  // Since the last call: how often it has asked a server other than the one in use.
  std::size_t take_reconnects() { return std::exchange(reconnects_, 0); }

 private:
  using ServerChoice = core::client::ServerChoice;
  using Answer = core::server::Answer;
  static constexpr core::Duration kLookEvery = std::chrono::milliseconds(100),
                                  kOneWayMost = std::chrono::milliseconds(10);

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
    ServerChoice::Begun begun{.servers = {}, .ttl = ttl_, .grace = grace_};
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
    if (!uses(*server)) ++reconnects_;
    core::server::Command command = core::server::RegisterNode{node_};
    if (!registers_)
      command = core::server::UpdateNodeStatus{
          .node = node_.id, .secret_id = node_.secret_id, .status = core::model::NodeStatus::ready};
    const auto answered = [this, name, round = round_](const core::Result<Answer>& answer) {
      world_.after(rng_.jitter(kOneWayMost), [this, name, round, answer] {
        if (round != round_) return;
        if (answer.ok()) grace_ = answer->heartbeat_grace;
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
  core::Duration ttl_{}, grace_{};
  std::size_t reconnects_ = 0;
  bool registers_ = false;   // in the current round
  std::uint64_t round_ = 0;  // answers of earlier rounds are dropped
};

}  // namespace sim
