// SPDX-License-Identifier: MPL-2.0
#include "agent/server/forwarder.h"

#include <utility>

#include "agent/server/feature_table.h"
#include "agent/server/to_leader.h"
#include "core/base/fields.h"
#include "core/base/limits.h"
#include "core/model/log/payload.h"
#include "core/server/rpc/command_wire.h"
#include "core/server/rpc/methods.h"
#include "core/server/server_levels.h"
#include "net/rpc/answer.h"

namespace agent::server {
namespace {

using core::Errc;
using core::Error;
using core::server::Answer;
using core::server::Command;
using core::server::Forwarded;

bool has_secrets(const Command& command) {
  if (const auto* set = command.get_if<core::server::SetVariable>())
    return !core::model::is_internal(set->variable) || set->sealed.key_id.empty();
  return command.is<core::server::AddRootKey>() || sealer_of(command) != nullptr;
}

}  // namespace

Forwarder::Forwarder(net::uv::Loop& loop, ServerDriver& driver, const net::rpc::PoolOptions& options,
                     RaftWire& wire, core::Rng rng)
    : loop_(loop),
      driver_(driver),
      heartbeats_(loop, options, rng.fork()),
      reports_(loop, options, rng.fork()),
      commands_(loop, options, rng.fork()),
      wire_(wire),
      forwarding_(rng),
      retry_(loop, [this] { act_on_due(); }) {}
Forwarder::~Forwarder() = default;

void Forwarder::submit(Command&& command, ServerDriver::AnswerDone done, core::model::Origin origin) {
  if (!has_secrets(command)) return submit_complete(std::move(command), std::move(done), std::move(origin));
  if (!complete_) return done(Error{Errc::unavailable, "this server has no keys yet"});
  complete_(std::move(command),
            lifetime_.guard([this, origin, done = std::move(done)](core::Result<Command> completed) mutable {
              if (completed.ok())
                submit_complete(std::move(*completed), std::move(done), origin);
              else
                done(completed.error());
            }));
}

void Forwarder::submit_complete(Command&& command, ServerDriver::AnswerDone done,
                                core::model::Origin origin) {
  const auto seen = driver_.leadership();
  if (!Forwarding::needed(seen, false))
    return driver_.submit(std::move(command), {}, std::move(done), std::move(origin));
  const auto ticket = ++last_ticket_;
  const auto& asked =
      open_.try_emplace(ticket, Asked{std::move(command), std::move(done), std::move(origin)}).first->second;
  act(ticket, forwarding_.submit(ticket, asked.command, seen, loop_.now()));
}

net::rpc::ClientPool& Forwarder::pool_for(const Command& command) {
  if (command.is<core::server::UpdateNodeStatus>()) return heartbeats_;
  return core::server::is_report(command) || command.is<core::server::UpdateServices>() ? reports_
                                                                                        : commands_;
}

void Forwarder::connect(const net::uv::Address& server) {
  for (auto* pool : {&heartbeats_, &reports_, &commands_}) pool->connect(server);
}

void Forwarder::act(Ticket ticket, Forwarding::Move move) {
  auto& asked = open_.at(ticket);
  if (const auto call = std::exchange(asked.call, 0); call != 0) pool_for(asked.command).cancel(call);
  if (const auto* here = std::get_if<Forwarding::CarryOut>(&move)) {
    driver_.submit(
        Command(asked.command), here->id,
        lifetime_.guard([this, ticket](core::Result<Answer> answer) { settle(ticket, std::move(answer)); }),
        asked.origin);
  } else if (const auto* away = std::get_if<Forwarding::Send>(&move)) {
    send(ticket, asked, *away);
  } else if (auto* over = std::get_if<Forwarding::GiveUp>(&move)) {
    finish(ticket, std::move(over->error));
  } else {
    retry_.arm(*forwarding_.next_wake());
  }
}

void Forwarder::send(Ticket ticket, Asked& asked, const Forwarding::Send& how) {
  const auto address = address_of_leader(driver_, wire_);
  if (!address) return settle(ticket, Error{Errc::unavailable, "the leader's address is not known yet"});
  if (auto known = driver_.levels().check_forwarded(asked.command, *driver_.leader()); !known.ok())
    return settle(ticket, std::move(known).error());
  auto [method, body] = core::server::to_wire(asked.command);
  const Forwarded forwarded{.method = method,
                            .body = core::model::with_origin(std::move(body), asked.origin),
                            .request_high = how.id.high,
                            .request_low = how.id.low};
  asked.call =
      pool_for(asked.command)
          .request({*address}, Forwarded::kMethod, core::to_compact_json(forwarded), {.timeout = how.timeout},
                   lifetime_.guard([this, ticket](const core::Result<core::Bytes>& reply) {
                     open_.at(ticket).call = 0;
                     settle(ticket, net::rpc::decoded<Answer>(reply));
                   }));
}

void Forwarder::settle(Ticket ticket, core::Result<Answer> answer) {
  if (!answer.ok()) return act(ticket, forwarding_.failed(ticket, std::move(answer).error(), loop_.now()));
  forwarding_.settled(ticket);
  finish(ticket, std::move(answer));
}

void Forwarder::finish(Ticket ticket, core::Result<Answer> answer) {
  open_.extract(ticket).mapped().done(std::move(answer));
  if (open_.empty() && idle_) std::exchange(idle_, {})();
}

void Forwarder::when_idle(std::function<void()> done) {
  if (open_.empty()) return done();
  idle_ = std::move(done);
}

void Forwarder::leader_changed() {
  forwarding_.leader_changed(driver_.leadership(), loop_.now());
  act_on_due();
}

void Forwarder::act_on_due() {
  while (auto due = forwarding_.take_due(driver_.leadership(), loop_.now()))
    act(due->ticket, std::move(due->move));
  if (const auto next = forwarding_.next_wake()) retry_.arm(*next);
}

void Forwarder::serve(net::rpc::Dispatcher& dispatcher) {
  dispatcher.on_request(Forwarded::kMethod, net::rpc::kServers,
                        lifetime_.guard([this](const net::rpc::Inbound& inbound) { receive(inbound); }));
}

void Forwarder::receive(const net::rpc::Inbound& inbound) {
  driver_.meters().rpc_requests.add();
  auto forwarded = core::from_json<Forwarded>(inbound.body, {.bytes = core::limits::kFrameBytesMax});
  if (!forwarded.ok()) return inbound.reply.fail(forwarded.error());
  const auto lane = core::server::lane_of_method(forwarded->method, true);
  if (!lane) return carry_out(*forwarded, inbound.reply);
  const auto caller = core::server::caller_id(core::model::origin_in(forwarded->body));
  auto work = [this, asked = std::move(*forwarded), reply = inbound.reply](const core::Status& admitted) {
    if (!admitted.ok()) return reply.fail(admitted.error());
    if (!reply.cancelled()) carry_out(asked, reply);
  };
  driver_.work().admit(*lane, lifetime_.guard(std::move(work)), caller);
}

void Forwarder::carry_out(const Forwarded& forwarded, const net::rpc::Reply& reply) {
  const core::RequestId request{forwarded.request_high, forwarded.request_low};
  auto command = core::server::command_from_wire(forwarded.method, forwarded.body);
  if (!command.ok()) return reply.fail(command.error());
  auto done = [reply](core::Result<Answer> answer) {
    if (answer.ok())
      reply.ok(core::to_compact_json(*answer));
    else
      reply.fail(answer.error());
  };
  auto origin = core::model::origin_in(forwarded.body);
  const auto seen = driver_.leadership();
  if (!Forwarding::needed(seen, true))
    return driver_.submit(std::move(*command), request, std::move(done), std::move(origin));
  const auto ticket = ++last_ticket_;
  const bool heartbeat = command->is<core::server::UpdateNodeStatus>();
  open_.try_emplace(ticket, Asked{std::move(*command), std::move(done), std::move(origin)});
  act(ticket, forwarding_.take_over(ticket, request, seen, loop_.now(), heartbeat));
}

}  // namespace agent::server
