// SPDX-License-Identifier: MPL-2.0
#include "core/client/server_choice.h"

#include <algorithm>
#include <utility>

#include "core/base/assert.h"
#include "core/base/limits/load.h"

namespace core::client {
namespace {

using namespace std::chrono_literals;

// How long a server may be silent before the next one is asked too. At the longest, the default grace period
// of 10 s is enough to try nine servers; clusters with short TTLs usually have short grace periods.
constexpr Duration kHedgeDelayMin = 250ms, kHedgeDelayMax = 1s;
constexpr int kHedgesInTtl = 8;
// A first registration waits for a commit, often together with those of all other nodes.
constexpr Duration kHedgeDelayAtStart = 2s;
// A server that runs answers within 5 s, even without a leader.
constexpr Duration kServerHung = 6s;
// After a server failed and came back, its clients return to it: they look for it about this often.
constexpr Duration kReturnEvery = 2min;

void put_first(std::vector<std::string>& servers, const std::optional<std::string>& server) {
  std::stable_partition(servers.begin(), servers.end(), [&](const auto& one) { return one == server; });
}

}  // namespace

bool blames_server(Errc code) {
  return code == Errc::no_leader || code == Errc::unavailable || code == Errc::timeout ||
         code == Errc::unknown_fate || code == Errc::busy;
}

// The leader draws a TTL from [base, 2 base) for each copy of a heartbeat, and the last copy counts. Half of
// any TTL is less than all the others.
Duration ServerChoice::Verdict::next_beat(Duration ttl) const { return repeated ? ttl / 2 : ttl; }

ServerChoice::Output ServerChoice::step(const Input& input, Instant now) {
  return std::visit([&](const auto& in) { return on(in, now); }, input);
}

ServerChoice::Output ServerChoice::on(const Begun& in, Instant now) {
  // Most of the grace period is left for the other servers.
  const auto stay = lost_ ? Duration::zero() : std::min(limits::kStayWithServerMax, in.grace * 2 / 5);
  round_ = Round{
      .unasked = in.servers,
      .open = {},
      .hedge_delay = in.ttl == Duration::zero()
                         ? kHedgeDelayAtStart
                         : std::clamp(in.ttl / kHedgesInTtl, kHedgeDelayMin, kHedgeDelayMax),
      .next_at = now,
      .stays_until = now + stay,
      .failure = {Errc::unavailable,
                  "no servers: this client knows no server address; check client.servers or server_join"}};
  if (now < return_at_)
    put_first(round_->unasked, in_use_);
  else
    return_at_ = now + kReturnEvery + rng_.jitter(kReturnEvery);
  return ask_next(now);
}

ServerChoice::Output ServerChoice::on(const Answered& in, Instant now) {
  ASSERT(round_.has_value());
  const bool asked = round_->open.erase(in.server) == 1;
  ASSERT(asked);
  if (in.status.ok() || !blames_server(in.status.error().code)) return end(in.status, in.server);
  const auto code = in.status.error().code;
  // An error from a server is more useful than that another one cannot be reached.
  // Of those, the first is about the preferred server, and later ones may be about servers long gone.
  if (code != Errc::unavailable || !round_->has_failed) round_->failure = in.status.error();
  round_->has_failed = true;
  round_->worth_repeating = round_->worth_repeating || code != Errc::unavailable;
  round_->repeated = round_->repeated || code == Errc::timeout || code == Errc::unknown_fate;
  const bool stays = in.server == in_use_ && now < round_->stays_until;
  if (stays && code == Errc::busy) return end(in.status, in.server);
  if (!stays || code != Errc::no_leader) return ask_next(now);
  round_->unasked.insert(round_->unasked.begin(), in.server);
  round_->next_at = std::min(now + round_->hedge_delay, round_->stays_until);
  return {};
}

ServerChoice::Output ServerChoice::on(Woke, Instant now) {
  const auto due = next_deadline();
  if (!due || now < *due) return {};
  if (round_->unasked.empty()) return end(round_->failure, std::nullopt);
  // A search for a preferred server costs one silence at most.
  put_first(round_->unasked, in_use_);
  return ask_next(now);
}

ServerChoice::Output ServerChoice::on(Reordered, Instant) {
  return_at_ = Instant::min();
  return {};
}

ServerChoice::Output ServerChoice::ask_next(Instant now) {
  auto& round = *round_;
  if (round.unasked.empty()) return round.open.empty() ? end(round.failure, std::nullopt) : Output{};
  auto server = round.unasked.front();
  std::erase(round.unasked, server);
  round.open.emplace(server, now);
  round.next_at = now + round.hedge_delay;
  if (server == in_use_) round.next_at = std::max(round.next_at, round.stays_until);
  return {.ask = std::move(server)};
}

ServerChoice::Output ServerChoice::end(Status status, std::optional<Server> server) {
  const bool repeated = round_->repeated || !round_->open.empty();
  round_.reset();
  lost_ = !server;
  if (server) in_use_ = server;
  return {.verdict = Verdict{.status = std::move(status), .server = std::move(server), .repeated = repeated}};
}

// A hung server does not keep the client from asking the others again. If there are no others, it gets all
// the time that the caller allows: it may only be slow.
std::optional<Instant> ServerChoice::give_up_at() const {
  if (!round_->worth_repeating) return std::nullopt;
  auto last = Instant::min();
  for (const auto& [server, asked] : round_->open) last = std::max(last, asked);
  return last + kServerHung;
}

std::optional<Instant> ServerChoice::next_deadline() const {
  if (!round_) return std::nullopt;
  return round_->unasked.empty() ? give_up_at() : round_->next_at;
}

}  // namespace core::client
