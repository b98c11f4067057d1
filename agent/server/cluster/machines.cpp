// SPDX-License-Identifier: MPL-2.0
#include "agent/server/cluster/machines.h"

#include <utility>

#include "agent/metrics/disk_space.h"
#include "core/server/rpc/methods.h"

namespace agent::server {

Machines::Machines(Dependencies deps, std::string name, std::string data_dir)
    : deps_(deps),
      name_(std::move(name)),
      data_dir_(std::move(data_dir)),
      timer_(deps.loop, [this] { begin_round(); }) {
  timer_.arm(deps_.loop.now());
}

core::watch::ServerFacts Machines::own_facts() const {
  return {deps_.driver.self().text, name_, deps_.loop.wall(), metrics::disk_space({data_dir_})};
}

void Machines::serve(net::rpc::Dispatcher& dispatcher) {
  dispatcher.on_request(core::server::kAskMachine, net::rpc::kServers,
                        lifetime_.guard([this](const net::rpc::Inbound& inbound) {
                          inbound.reply.ok(core::to_compact_json(own_facts()));
                        }));
}

void Machines::begin_round() {
  round_.clear();
  awaited_ = 1;
  if (deps_.driver.leads())
    for (const auto& peer : deps_.driver.configuration().peers) ask(peer.id);
  one_less();
}

void Machines::ask(const core::ServerId& server) {
  auto& answered = round_[server.text];
  if (server == deps_.driver.self()) {
    answered = {own_facts()};
    return;
  }
  const auto address = deps_.wire.find(server);
  if (!address) return;
  ++awaited_;
  deps_.pool.request(
      {*address}, core::server::kAskMachine, "{}", {.timeout = core::watch::ServerWatch::kRound},
      lifetime_.guard([this, server, sent = deps_.loop.now()](const core::Result<core::Bytes>& body) {
        auto facts = body.ok() ? core::from_json<core::watch::ServerFacts>(*body) : body.error();
        if (facts.ok() && facts->id == server.text) {
          const auto lead = core::watch::clock_lead(facts->time, deps_.loop.wall(), deps_.loop.now() - sent);
          round_[server.text] = {std::move(*facts), lead};
        }
        one_less();
      }));
}

// A write that is lost is made again after the next round.
void Machines::one_less() {
  if (--awaited_ > 0) return;
  const auto now = deps_.loop.now();
  if (round_.empty() || !deps_.driver.leads()) {
    watch_.rest(now);
  } else if (const auto changed = watch_.advance(round_, core::model::server_conditions(*deps_.driver.view()),
                                                 now, deps_.loop.wall())) {
    core::server::ChangeRecords command;
    command.change.records.push_back(core::model::server_conditions_record(*changed));
    deps_.forwarder.submit(std::move(command), [](const auto&) {});
  }
  timer_.arm(watch_.next_deadline());
}

}  // namespace agent::server
