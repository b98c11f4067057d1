// SPDX-License-Identifier: MPL-2.0
#include "agent/server/cluster/leader_requests.h"

#include <utility>

#include "agent/server/to_leader.h"

namespace agent::server {

LeaderRequests::LeaderRequests(net::uv::Loop& loop, const ServerDriver& driver, net::rpc::ClientPool& pool,
                               RaftWire& wire)
    : loop_(loop), driver_(driver), pool_(pool), wire_(wire), retry_(loop, [this] { act_on_due(); }) {}

void LeaderRequests::submit(Request request) {
  const auto ticket = ++last_ticket_;
  const bool passed_on = request.passed_on;
  open_.emplace(ticket, Open{std::move(request), std::nullopt});
  const auto seen = driver_.leadership();
  act(ticket, passed_on ? forwarding_.take_over(ticket, {}, seen, loop_.now())
                        : forwarding_.submit_once(ticket, seen, loop_.now()));
}

void LeaderRequests::act(Ticket ticket, Forwarding::Move move) {
  if (std::holds_alternative<Forwarding::CarryOut>(move)) {
    forwarding_.settled(ticket);
    close(ticket).carry_out();
  } else if (std::holds_alternative<Forwarding::Send>(move)) {
    send(ticket);
  } else if (auto* over = std::get_if<Forwarding::GiveUp>(&move)) {
    // While there is a leader, what it has answered says more than that the time is up.
    const auto failure = driver_.has_leader() ? open_.at(ticket).failure : std::nullopt;
    close(ticket).answered(failure.value_or(std::move(over->error)));
  } else {
    retry_.arm(*forwarding_.next_wake());
  }
}

void LeaderRequests::send(Ticket ticket) {
  const auto address = address_of_leader(driver_, wire_);
  if (!address) return settle(ticket, core::Error{core::Errc::no_leader, "No cluster leader"});
  const auto& request = open_.at(ticket).request;
  pool_.request({*address}, request.method, request.body, request.options,
                lifetime_.guard(
                    [this, ticket](core::Result<core::Bytes> answer) { settle(ticket, std::move(answer)); }));
}

void LeaderRequests::settle(Ticket ticket, core::Result<core::Bytes> answer) {
  if (answer.ok()) {
    forwarding_.settled(ticket);
    return close(ticket).answered(std::move(answer));
  }
  open_.at(ticket).failure = answer.error();
  act(ticket, forwarding_.failed(ticket, std::move(answer).error(), loop_.now()));
}

LeaderRequests::Request LeaderRequests::close(Ticket ticket) {
  return std::move(open_.extract(ticket).mapped().request);
}

void LeaderRequests::act_on_due() {
  while (auto due = forwarding_.take_due(driver_.leadership(), loop_.now()))
    act(due->ticket, std::move(due->move));
  if (const auto next = forwarding_.next_wake()) retry_.arm(*next);
}

}  // namespace agent::server
