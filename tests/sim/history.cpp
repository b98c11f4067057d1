// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/history.h"

#include <algorithm>
#include <utility>

#include "tests/sim/checks/checkers.h"
#include "tests/sim/checks/move_checkers.h"
#include "tests/sim/checks/problem_checkers.h"

namespace sim {

History::History(std::uint64_t seed, const Setup& setup)
    : world_(seed),
      options_(with_slow_loads(draw_options(world_.rng(), setup.servers), seed)),
      trouble_(setup.trouble),
      planned_(plan_strikes(world_.rng().fork(), options_.faults.pause, kTrouble)),
      strikes_(setup.only ? pick(planned_, *setup.only) : planned_),
      ledger_(world_),
      cluster_(world_, ledger_, options_),
      workload_(world_, ledger_, cluster_, options_),
      faults_(world_, cluster_, options_.faults),
      lockers_(world_, ledger_, cluster_),
      watchers_(world_, ledger_, cluster_),
      backups_(world_, cluster_, workload_) {
  const HistoryParts parts{world_, ledger_, cluster_, seed, backups_.fork_rng()};
  if (const auto participants = feature_list().participants) participants_ = participants(parts);
  world_.set_talking(setup.talk);
  world_.say(to_string(options_));
}

Outcome History::run() {
  cluster_.start();
  workload_.start();
  lockers_.start();
  watchers_.start();
  backups_.start();
  faults_.start(strikes_);
  if (options_.rebalance == core::Duration::zero()) watch_settling();  // its schedule is a cause of its own
  world_.run_until(core::Instant{trouble_});
  faults_.stop();
  cluster_.heal();
  workload_.calm();
  lockers_.calm();
  watchers_.calm();
  backups_.calm();
  for (const auto& participant : participants_) participant->calm();
  ledger_.on_calm();
  world_.run_until(world_.now() + kCalm);
  wait_for_the_slow();
  wait_for_launches();
  // The checks write what a database lacks behind its server's back, and that server cannot go on.
  const bool can_go_on = std::ranges::all_of(
      cluster_.nodes(), [](const auto& node) { return node->alive() && node->stored_all(); });
  check_end();
  if (world_.broken().empty() && options_.servers >= 3 && world_.rng().chance(400) && can_go_on) {
    ledger_.on_trouble();
    watchers_.trouble();
    isolation_.emplace(world_, cluster_).run();
  }
  return {.broken = world_.broken(),
          .history = world_.history(),
          .acknowledged = ledger_.acknowledged(),
          .reads = ledger_.reads(),
          .entries = ledger_.entries().size(),
          .faults = faults_.count()};
}

void History::watch_settling() {
  constexpr core::Duration kRound = std::chrono::milliseconds(250);
  world_.after(kRound, [this] {
    if (const auto* leader = cluster_.leader(); leader != nullptr && !leader->server().loading())
      if (auto breach = settling_.see(*leader->server().view()); !breach.empty())
        return world_.fail(std::move(breach));
    watch_settling();
  });
}

// If messages carry a single entry, each read from disk, a server that missed thousands needs minutes to
// catch up. No more entries are written now, so it will catch up as long as it makes progress.
void History::wait_for_the_slow() {
  constexpr core::Duration kRound = std::chrono::seconds(5);
  constexpr int kRounds = 60;
  auto least = least_applied();
  for (int i = 0; i < kRounds && world_.broken().empty() && least && *least < ledger_.entries().size(); ++i) {
    world_.run_until(world_.now() + kRound);
    const auto before = std::exchange(least, least_applied());
    if (least <= before) return;  // no progress, or a server is down
  }
}

// The clock may launch a periodic job at this very moment, and its child then writes a few entries.
void History::wait_for_launches() {
  constexpr core::Duration kRound = std::chrono::milliseconds(100);
  constexpr int kRounds = 100;
  const auto at_rest = [this](const Node& leader) {
    return least_applied() == ledger_.entries().size() && unrest(leader).empty();
  };
  for (int i = 0; i < kRounds && cluster_.leader() && !at_rest(*cluster_.leader()); ++i)
    world_.run_until(world_.now() + kRound);
}

std::string History::unrest(const Node& leader) const {
  const auto& view = *leader.server().view();
  auto breach = check_converged(view, leader.wall());
  if (breach.empty()) breach = check_problems(view, leader.wall());
  return breach.empty() && options_.rebalance > core::Duration::zero() ? check_balanced(view) : breach;
}

// No value while a server is down.
std::optional<std::uint64_t> History::least_applied() const {
  std::optional<std::uint64_t> least;
  for (const auto& node : cluster_.nodes()) {
    if (!node->alive()) return std::nullopt;
    const auto applied = node->machine().applied().index.value;
    least = std::min(least.value_or(applied), applied);
  }
  return least;
}

void History::check_end() {
  if (!world_.broken().empty()) return;
  for (const auto& node : cluster_.nodes())
    if (!node->alive()) return world_.fail(node->name() + " is down after healing");
  const auto* leader = cluster_.leader();
  if (!leader) return world_.fail("nobody leads after healing");
  const auto configuration = leader->server().status().configuration;
  for (const auto& node : cluster_.nodes())
    if (!configuration.is_voter(node->id())) return world_.fail(node->name() + " has no vote after healing");
  const auto& view = *leader->server().view();
  for (const auto& breach : {check_acknowledged(view, workload_), check_placements(view), unrest(*leader),
                             check_replay(cluster_, ledger_), check_past(cluster_, ledger_)})
    if (!breach.empty()) return world_.fail(breach);
  for (const auto& participant : participants_)
    if (const auto breach = participant->check(); !breach.empty()) return world_.fail(breach);
  if (lockers_.acquired() == 0) world_.fail("nobody could acquire the lock after healing");
  if (ledger_.acknowledged() == 0) world_.fail("nothing was ever acknowledged");
}

}  // namespace sim
