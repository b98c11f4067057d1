// SPDX-License-Identifier: MPL-2.0
// Faults aimed at leaders: attacks the current leader, and soon after its successor. Most errors in handling
// terms need such a situation: two servers that both think they lead, a leader with entries that no other
// server has, or a server that votes and then loses its vote.
#include <algorithm>

#include "tests/sim/faults.h"
#include "tests/sim/jobs.h"

namespace sim {
namespace {

using namespace std::chrono_literals;

constexpr std::uint64_t kStrikesMost = 4;
// The longest pause between two attacks: about as long as an election takes, or a little more.
constexpr core::Duration kBetween = 1500ms;
constexpr core::Duration kHuntApartMost = 3s, kPauseMost = 8s, kSuspended = 11s;
// How often to check for a new leader (or a stopped server), and how many times at most.
constexpr core::Duration kLook = 5ms;
constexpr int kLooks = 400;

}  // namespace

void Faults::hunt(core::Rng& rng) {
  core::Duration at{};
  for (auto left = 1 + rng.below(kStrikesMost); left > 0; --left) {
    world_.after(at, [this, seed = rng.next()] {
      if (on_) strike_leader(core::Rng(seed));
    });
    at += rng.jitter(kBetween);
  }
}

void Faults::strike_leader(core::Rng rng) {
  auto* const leader = cluster_.leader();
  if (leader == nullptr) return;
  const auto kind = rng.below(options_.power ? 8 : 5);
  if (kind <= 2) return cut_off(*leader, rng);
  if (kind == 3) return pause(*leader, rng);
  if (kind == 4) return hand_over(*leader, rng);
  if (kind <= 6) return contest(*leader, rng);
  leader->cut_power(draw_crash(rng));
  start_again(*leader, rng);
}

// Cuts the leader off from all other servers, or from all but one, in both directions or in one. The others
// notice at once, or when heartbeats stop. Clients may still reach the old leader.
void Faults::cut_off(Node& leader, core::Rng& rng) {
  const auto& nodes = cluster_.nodes();
  const auto* companion = rng.chance(400) ? nodes[rng.below(nodes.size())].get() : nullptr;
  const auto ways = rng.below(4);
  const bool noticed = rng.chance(600);
  if (options_.members && rng.chance(500)) hurry_operators(leader, rng);
  for (const auto& other : nodes) {
    if (other.get() == companion || other.get() == &leader) continue;
    if (ways != 0) cluster_.network().cut(leader.id(), other->id());
    if (ways != 1) cluster_.network().cut(other->id(), leader.id());
  }
  if (noticed) cluster_.break_connections(leader);
  world_.after(rng.jitter(kHuntApartMost), [this] { cluster_.network().heal(); });
}

void Faults::pause(Node& node, core::Rng& rng) {
  const auto length = rng.jitter(kPauseMost);
  if (rng.chance(200)) return suspend_at_launch(node, rng);
  node.pause();
  world_.after(length, [&node] { node.resume(); });
}

// Pauses the server for long while the launches of periodic jobs are on their way into the log. If it still
// leads afterwards, it must not make them twice.
void Faults::suspend_at_launch(Node& node, core::Rng& rng) {
  const auto since_launch = (node.wall() - core::WallTime{}) % kLaunchEvery;
  world_.after(kLaunchEvery - since_launch + rng.jitter(2ms), [this, &node] {
    if (!on_) return;
    node.pause();
    world_.after(kSuspended, [&node] { node.resume(); });
  });
}

// Transfers leadership, and soon cuts the connections to the old leader. So its successor may be elected,
// while the lease of the old leader is still valid and it does not know of the election.
void Faults::hand_over(Node& leader, core::Rng& rng) {
  cluster_.move_leadership(leader);
  world_.after(rng.jitter(20ms), [this, &leader] {
    if (!on_) return;
    for (const auto& other : cluster_.nodes())
      if (other.get() != &leader) cluster_.network().cut(other->id(), leader.id());
  });
  world_.after(20ms + rng.jitter(kHuntApartMost), [this] { cluster_.network().heal(); });
}

// Two groups of servers compete in an election, and only one server, the voter, reaches both. Power fails
// either on the leader while it writes, or on the voter while it stores its vote. That server restarts before
// the election is over. If it has forgotten its vote, it votes twice in one term.
void Faults::contest(Node& leader, core::Rng& rng) {
  const auto& nodes = cluster_.nodes();
  auto& voter = rng.chance(700) ? leader : *nodes[rng.below(nodes.size())];
  std::vector<core::ServerId> others;
  for (const auto& node : nodes)
    if (node.get() != &voter) others.push_back(node->id());
  cluster_.network().part(others, rng);
  world_.after(rng.jitter(kHuntApartMost), [this] { cluster_.network().heal(); });
  start_once_down(leader, kLooks);
  if (rng.chance(500)) {
    const auto how = rng.chance(500) ? test::Crash::lost : draw_crash(rng);
    return leader.cut_power_at(1 + rng.below(3), how);
  }
  leader.cut_power(draw_crash(rng));
  cluster_.break_connections(leader);
  world_.after(2 * kLook, [this, &voter, how = rng.chance(500) ? test::Crash::lost : draw_crash(rng)] {
    if (!on_) return;
    voter.cut_power_at_vote(how);
    start_once_down(voter, kLooks);
  });
}

void Faults::start_once_down(Node& node, int tries) {
  world_.after(kLook, [this, &node, tries] {
    if (!on_) return;
    if (!node.server_up())
      cluster_.start(node);
    else if (tries > 0)
      start_once_down(node, tries - 1);
  });
}

// Requests several membership changes from the old leader, which may be isolated, and one more from its
// successor as soon as there is one.
void Faults::hurry_operators(Node& leader, core::Rng& rng) {
  for (auto left = 1 + rng.below(3); left > 0; --left)
    world_.after(rng.jitter(50ms), [this, &leader] {
      if (on_) cluster_.change_members(leader);
    });
  if (rng.chance(500)) ask_successor(leader, kLooks);
}

void Faults::ask_successor(Node& of, int tries) {
  world_.after(kLook, [this, &of, tries] {
    auto* const now = on_ ? cluster_.leader() : nullptr;
    if (now != nullptr && now != &of)
      cluster_.change_members(*now);
    else if (on_ && tries > 0)
      ask_successor(of, tries - 1);
  });
}

}  // namespace sim
