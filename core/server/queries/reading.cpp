// SPDX-License-Identifier: MPL-2.0
#include "core/server/queries/reading.h"

#include <algorithm>

#include "core/base/limits.h"

namespace core::server {
namespace {

// A blocking query may wait up to a sixteenth longer than asked, at random, as with Nomad: many clients that
// wait for the same thing then do not return at the same moment.
constexpr int kJitterFraction = 16;
// Pause before a leader that could not confirm its leadership is asked again.
constexpr Duration kConfirmAgain = std::chrono::milliseconds(50);
// How often a blocking query reads a database that is behind.
constexpr Duration kBehindAgain = std::chrono::seconds(1);

// There is a leader, and it has taken over.
bool serves(const Leadership& seen) { return seen.leads || (seen.leader != nullptr && !seen.about_to_lead); }

// A leader that is the only voter has applied all that it acknowledged, and no other server can have
// acknowledged anything. But a server without a vote may have applied an entry first and shown it to a
// reader: while the leader is still applying, it would answer the next reader with an older state.
bool is_current(const Leadership& seen) { return seen.leads && seen.alone && !seen.applying; }

}  // namespace

bool Reading::at_once(const Query& query, const Leadership& seen) {
  return query.min_index == 0 && (query.stale || is_current(seen));
}

Reading::Move Reading::ask(Ticket ticket, const Query& query, const Leadership& seen, Instant now) {
  const auto wait = query.wait <= Duration::zero() ? limits::kBlockingWaitMax
                                                   : std::min(query.wait, limits::kBlockingWaitMax);
  Asked asked{.min_index = query.min_index, .until = {}, .leader_until = now + kLeaderHold};
  if (asked.min_index > 0) asked.until = now + wait + rng_.jitter(wait / kJitterFraction);
  if (!query.stale) return start(ticket, asked, seen, now);
  return begin(asked_.emplace(ticket, asked).first->second, now);
}

Reading::Move Reading::confirm(Ticket ticket, const Leadership& seen, Instant now) {
  return start(ticket, {.until = {}, .leader_until = now + kLeaderHold, .reads = false}, seen, now);
}

Reading::Move Reading::start(Ticket ticket, Asked asked, const Leadership& seen, Instant now) {
  const bool added = asked_.emplace(ticket, asked).second;
  ASSERT(added);
  return fresh(ticket, seen, now);
}

Reading::Move Reading::fresh(Ticket ticket, const Leadership& seen, Instant now) {
  if (is_current(seen)) return go_on(ticket, now);
  if (serves(seen)) return Confirm{};
  return wait_for_leader(ticket, asked_.at(ticket).leader_until, now);
}

// A leader that does not answer will soon be replaced, and asking again does no harm.
Reading::Move Reading::confirmed(Ticket ticket, const Status& status, Instant now) {
  if (status.ok()) return go_on(ticket, now);
  const auto& error = status.error();
  if (error.code == Errc::no_leader || error.code == Errc::timeout)
    return wait_for_leader(ticket, now + kConfirmAgain, now);
  asked_.erase(ticket);
  return GiveUp{error};
}

Reading::Move Reading::wait_for_leader(Ticket ticket, Instant look_again, Instant now) {
  const auto until = asked_.at(ticket).leader_until;
  if (now >= until) {
    asked_.erase(ticket);
    return GiveUp{{Errc::no_leader, "No cluster leader"}};
  }
  leaderless_.emplace(std::min(look_again, until), ticket);
  return Wait{};
}

Reading::Move Reading::go_on(Ticket ticket, Instant now) {
  auto& asked = asked_.at(ticket);
  return asked.reads ? Move(begin(asked, now)) : finish(ticket);
}

Reading::Read Reading::begin(Asked& asked, Instant now) {
  asked.reading = true;
  asked.woken = false;
  return {asked.min_index > 0 && now < asked.until ? std::optional(asked.until) : std::nullopt};
}

std::optional<Instant> Reading::behind(Ticket ticket, Instant now) const {
  const auto& asked = asked_.at(ticket);
  if (asked.min_index == 0 || asked.woken || now + kBehindAgain >= asked.until) return std::nullopt;
  return now + kBehindAgain;
}

Reading::Move Reading::woken(Ticket ticket, Instant now) {
  auto& asked = asked_.at(ticket);
  if (!asked.reading) return begin(asked, now);
  asked.woken = true;
  return Wait{};
}

Reading::Move Reading::read(Ticket ticket, Index index, Instant now) {
  auto& asked = asked_.at(ticket);
  asked.reading = false;
  if (asked.min_index == 0 || index.value > asked.min_index || now >= asked.until) return finish(ticket);
  return asked.woken ? Move(begin(asked, now)) : Wait{};
}

Reading::Move Reading::finish(Ticket ticket) {
  asked_.erase(ticket);
  return Finish{};
}

void Reading::leader_changed(const Leadership& seen, Instant now) {
  if (!serves(seen)) return;
  for (const auto& [at, ticket] : std::exchange(leaderless_, {})) leaderless_.emplace(now, ticket);
}

std::optional<Reading::Due> Reading::take_due(const Leadership& seen, Instant now) {
  if (leaderless_.empty() || leaderless_.begin()->first > now) return std::nullopt;
  const auto ticket = leaderless_.extract(leaderless_.begin()).value().second;
  return Due{ticket, fresh(ticket, seen, now)};
}

std::optional<Instant> Reading::next_wake() const {
  return leaderless_.empty() ? std::nullopt : std::optional(leaderless_.begin()->first);
}

}  // namespace core::server
