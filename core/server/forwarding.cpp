// SPDX-License-Identifier: MPL-2.0
#include "core/server/forwarding.h"

#include "core/server/retries.h"

namespace core::server {
namespace {

// How often a write that found no leader is tried again.
constexpr Duration kTryAgain = std::chrono::milliseconds(50);

}  // namespace

bool is_report(const Command& command) {
  return command.is<RegisterNode>() || command.is<UpdateNodeStatus>() || command.is<UpdateAllocs>();
}

Forwarding::Move Forwarding::submit(Ticket ticket, const Command& command, const Leadership& seen,
                                    Instant now) {
  if (command.is<UpdateNodeStatus>())
    return start(ticket, {.id = {}, .until = now + kHold, .heartbeat = true, .asked = {}}, seen, now);
  if (is_report(command)) return submit_once(ticket, seen, now);
  return start(ticket, {.id = ids_.next(), .until = now + kHold, .asked = {}}, seen, now);
}

Forwarding::Move Forwarding::submit_once(Ticket ticket, const Leadership& seen, Instant now) {
  return start(ticket, {.id = {}, .until = now + kHold, .asked = {}}, seen, now);
}

// If this server has just been elected, it first applies what earlier leaders committed. That takes
// milliseconds, so the command waits.
Forwarding::Move Forwarding::take_over(Ticket ticket, RequestId id, const Leadership& seen, Instant now,
                                       bool heartbeat) {
  return start(ticket,
               {.id = id, .until = now + kHold, .passed_on = true, .heartbeat = heartbeat, .asked = {}}, seen,
               now);
}

Forwarding::Move Forwarding::start(Ticket ticket, Write write, const Leadership& seen, Instant now) {
  const auto [at, added] = writes_.emplace(ticket, std::move(write));
  ASSERT(added);
  return next(ticket, at->second, seen, now);
}

Forwarding::Move Forwarding::next(Ticket ticket, Write& write, const Leadership& seen, Instant now) {
  if (seen.leads || (write.heartbeat && seen.takes_heartbeats)) return CarryOut{write.id};
  if (write.passed_on && !seen.about_to_lead)
    return give_up(ticket, {Errc::no_leader, "this server does not lead"});
  if (seen.about_to_lead || seen.leader == nullptr || now >= write.until) return wait(ticket, write, now);
  write.asked = *seen.leader;
  return Send{write.id, write.until - now};
}

Forwarding::Move Forwarding::failed(Ticket ticket, Error error, Instant now) {
  auto& write = writes_.at(ticket);
  write.asked.reset();
  const bool again = write.repeatable() && may_have_happened(error.code);
  write.uncertain = write.uncertain || again;
  if (again || nothing_happened(error.code) || (write.uncertain && turned_away(error.code)))
    return wait(ticket, write, now);
  return give_up(ticket, std::move(error));
}

Forwarding::Move Forwarding::wait(Ticket ticket, const Write& write, Instant now) {
  if (now + kTryAgain >= write.until)
    return give_up(ticket,
                   write.uncertain
                       ? Error{Errc::unknown_fate,
                               "no answer from a leader; the write may or may not have been committed"}
                       : Error{Errc::no_leader, "No cluster leader"});
  waiting_.emplace(now + kTryAgain, ticket);
  return Wait{};
}

Forwarding::Move Forwarding::give_up(Ticket ticket, Error error) {
  writes_.erase(ticket);
  return GiveUp{std::move(error)};
}

// The old leader may be cut off from the network and never answer.
void Forwarding::leader_changed(const Leadership& seen, Instant now) {
  for (const auto& [at, ticket] : std::exchange(waiting_, {})) waiting_.emplace(now, ticket);
  if (seen.leader == nullptr || seen.about_to_lead) return;
  for (auto& [ticket, write] : writes_) {
    if (!write.repeatable() || !write.asked || *write.asked == *seen.leader) continue;
    write.asked.reset();
    write.uncertain = true;
    waiting_.emplace(now, ticket);
  }
}

std::optional<Forwarding::Due> Forwarding::take_due(const Leadership& seen, Instant now) {
  if (waiting_.empty() || waiting_.begin()->first > now) return std::nullopt;
  const auto ticket = waiting_.extract(waiting_.begin()).value().second;
  return Due{ticket, next(ticket, writes_.at(ticket), seen, now)};
}

std::optional<Instant> Forwarding::next_wake() const {
  return waiting_.empty() ? std::nullopt : std::optional(waiting_.begin()->first);
}

}  // namespace core::server
