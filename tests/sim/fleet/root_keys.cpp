// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/fleet/root_keys.h"

#include <algorithm>

namespace sim::fleet {
namespace {

using namespace std::chrono_literals;

// The duties wait up to ten minutes, so their clock runs faster than the history's.
constexpr int kKeyClockSpeed = 30;
constexpr core::Duration kKeyLook = 500ms, kKeyLifetime = 720h;
constexpr int kVariables = 2;

core::server::SetVariable sealed_with(core::model::VariableKey variable, const std::string& key,
                                      std::optional<core::Index> check_index) {
  return {.variable = std::move(variable), .items = {}, .sealed = {key, "AAAA"}, .check_index = check_index};
}

}  // namespace

RootKeys::RootKeys(Fleet& fleet) : fleet_(fleet) {
  for (const auto& node : fleet.cluster.nodes()) servers_.push_back({*node});
}

void RootKeys::set_up() {
  for (auto& server : servers_) look(server);
  const auto first = make_key(servers_.front(), fleet_.world.rng().chance(300) ? kKeyLifetime - 30s : 0s);
  fleet_.insist(first, [this, key = first.key.key.id](const Answer&) {
    for (int i = 0; i < kVariables; ++i)
      fleet_.insist(sealed_with({"default", "secret-" + std::to_string(i)}, key, std::nullopt));
  });
}

core::server::AddRootKey RootKeys::make_key(Server& server, core::Duration age) {
  core::server::AddRootKey command;
  auto& key = command.key.key;
  key.id = "key-" + std::to_string(++keys_);
  key.sealed = "AAAA";
  key.create_time = key.publish_time = fleet_.world.wall() + -age;
  server.readable.insert(key.id);
  return command;
}

void RootKeys::rotate(core::Rng& rng) {
  // Only the third server is ever removed, so no key is lost with it.
  auto command = make_key(servers_[rng.below(std::min<std::size_t>(servers_.size(), 2))], 0s);
  command.key.rekey = rng.chance(700);
  fleet_.world.say("the operator adds " + command.key.key.id);
  fleet_.submit(std::move(command), [](const core::Result<Answer>&) {});
}

void RootKeys::look(Server& server) {
  fleet_.world.after(kKeyLook, [this, &server] { look(server); });
  auto& node = server.node;
  if (!node.alive() || node.paused()) return;
  const auto observe = [&server] {
    Duties::ServerState state{server.node.server().view(), {}, server.node.server().leads()};
    for (const auto& key : state.view->root_keys())
      if (server.readable.contains(key->id)) state.readable.insert(key->id);
    return state;
  };
  const bool started = std::exchange(server.life, node.life()) != node.life();
  if (started) server.duties = std::make_unique<Duties>(observe, core::Logger{});
  const std::pair now(node.server().view()->root_keys().size(), node.server().leads());
  const bool changed = std::exchange(server.seen, now) != now;
  step(server, started || changed ? Duties::Input(Duties::Changed{}) : Duties::Wake{});
}

void RootKeys::step(Server& server, const Duties::Input& input) {
  const core::Instant at{fleet_.world.now().time_since_epoch() * kKeyClockSpeed};
  for (const auto& call : server.duties->step(input, {at, fleet_.world.wall()}).started)
    carry_out(
        server, call.request,
        [this, &server, id = call.id, life = server.life](const core::Result<Answer>& done) {
          if (server.node.life() != life || !server.node.alive()) return;
          step(server, done.ok() ? Duties::Replied{id, {core::Unit{}}} : Duties::Replied{id, done.error()});
        });
}

void RootKeys::carry_out(Server& server, const Duties::Request& request, const Done<Answer>& done) {
  if (std::holds_alternative<Duties::Rotate>(request))
    return fleet_.submit(make_key(servers_.front(), 0s), done);
  if (const auto* again = std::get_if<Duties::Reencrypt>(&request)) {
    const auto active =
        core::model::active_key(server.node.server().view()->root_keys(), fleet_.world.wall());
    return fleet_.submit(sealed_with(again->variable->key, active->id, again->variable->modify_index), done);
  }
  for (const auto& other : servers_)
    if (&other != &server && other.node.alive() &&
        fleet_.cluster.network().carries(other.node.id(), server.node.id()))
      server.readable.insert(other.readable.begin(), other.readable.end());
  fleet_.world.after(kKeyLook, [done] { done(Answer{}); });
}

std::string RootKeys::check_converged() const {
  const auto& state = fleet_.observed.state();
  const auto keys = state.root_keys();
  const auto active = core::model::active_key(keys, fleet_.world.wall());
  if (!active || fleet_.world.wall() - active->publish_time > kKeyLifetime)
    return "the root key is not rotated";
  std::string breach;
  for (const auto& key : keys) {
    for (const auto& server : servers_)
      if (!server.readable.contains(key->id) && !fleet_.cluster.retired(server.node))
        breach = server.node.name() + " cannot open " + key->id;
    state.each_variable([&](const core::model::VariablePtr& variable) {
      if (key->rekeying && key != active && variable->sealed.key_id == key->id)
        breach = variable->key.path + " is still encrypted with " + key->id;
    });
  }
  return breach;
}

}  // namespace sim::fleet
