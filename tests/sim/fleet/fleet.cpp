// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/fleet/fleet.h"

#include <utility>

namespace sim::fleet {
namespace {

using namespace std::chrono_literals;

constexpr core::Duration kCommandTimeout = 8s, kInsistPause = 1s, kAwaitPause = 200ms;

}  // namespace

Fleet::Fleet(World& in, Cluster& servers)
    : world(in), cluster(servers), observed(in), disks{.has_controller = in.rng().chance(600), .data = {}} {
  for (const auto& server : cluster.nodes())
    server->follow([this](const core::server::Applied& applied) { observed.follow(applied); });
}

Machine* Fleet::machine_of(const core::NodeId& node) const {
  for (const auto* all : {&machines, &lost})
    for (const auto& machine : *all)
      if (machine->node.id == node) return machine.get();
  return nullptr;
}

void Fleet::submit(Node* server, Command command, Done<Answer> done) {
  ask(
      server,
      [command = std::move(command)](Node& to, const Done<Answer>& reply) { to.submit(command, reply); },
      std::move(done));
}

void Fleet::ask(Node* server, const Renewer::Serve& serve, Done<Answer> done) {
  const auto answer =
      [this, waiting = std::make_shared<Done<Answer>>(std::move(done))](const core::Result<Answer>& result) {
        if (auto first = std::exchange(*waiting, nullptr))
          world.after(1ms, [first, result] { first(result); });
      };
  if (server == nullptr || !server->alive())
    return answer(core::Error{core::Errc::unavailable, "the server is down"});
  world.after(kCommandTimeout, [answer] { answer(core::Error{core::Errc::timeout, "no answer in time"}); });
  server->when_awake([=] { serve(*server, answer); }, "clients");
}

void Fleet::insist(const Command& command, std::function<void(const Answer&)> then) {
  submit(command, [this, command, then = std::move(then)](const core::Result<Answer>& answer) {
    if (answer.ok()) return then ? then(*answer) : void();

    world.after(kInsistPause, [=, this] { insist(command, then); });
  });
}

void Fleet::await(std::function<bool()> reached, std::function<void()> then) {
  if (reached()) return then();
  world.after(kAwaitPause, [this, reached = std::move(reached), then = std::move(then)]() mutable {
    await(std::move(reached), std::move(then));
  });
}

}  // namespace sim::fleet
