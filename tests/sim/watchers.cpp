// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/watchers.h"

#include <utility>

namespace sim {
namespace {

using namespace std::chrono_literals;

constexpr std::size_t kWatchers = 3;
constexpr core::Duration kWatcherPause = 300ms, kLookPause = 1s;
constexpr core::Duration kWaitShort = 3s, kWaitLong = 60s;
// A server's clock is too slow by a fiftieth at most.
constexpr int kClockError = 50;
// After this all servers have a leader, and pass on a change within this many looks.
constexpr core::Duration kSettled = 30s;
constexpr int kOverdueMost = 3;

}  // namespace

Watchers::Watchers(World& world, Ledger& ledger, Cluster& cluster)
    : world_(world), ledger_(ledger), cluster_(cluster), rng_(world.rng().fork()), watchers_(kWatchers) {}

void Watchers::start() {
  for (std::size_t i = 0; i < kWatchers; ++i) {
    world_.after(rng_.jitter(kWatcherPause), [this, i] { ask(i); });
    world_.after(kLookPause, [this, i] { look(i); });
  }
}

void Watchers::ask(std::size_t number) {
  auto& self = watchers_[number];
  self.at = cluster_.any();
  if (self.at == nullptr) return world_.after(kLookPause, [this, number] { ask(number); });
  self.life = self.at->life();
  self.since = world_.now();
  self.overdue = 0;
  self.query.request = core::server::ListEvals{};
  self.query.per_page = 1;
  self.query.stale = rng_.chance(400);
  self.query.min_index = self.seen.value;
  self.query.wait = rng_.chance(500) ? kWaitShort : kWaitLong;
  self.at->ask(self.query, [this, number, asked = ++self.asked, &node = *self.at,
                            floor = ledger_.read_floor()](const core::Result<Node::Found>& found) {
    if (watchers_[number].asked != asked) return;
    if (found.ok()) answered(number, node, floor, *found);
    watchers_[number].at = nullptr;
    world_.after(rng_.jitter(kWatcherPause), [this, number] { ask(number); });
  });
}

// A stale query may show an older state, but not before its time is up.
void Watchers::answered(std::size_t number, const Node& node, core::Index floor, const Node::Found& found) {
  auto& self = watchers_[number];
  if (!self.query.stale) ledger_.on_read(node.id(), floor, found.state);
  const auto what = "watcher " + std::to_string(number) + " at " + node.name();
  if (!self.query.stale && found.answer < self.seen)
    world_.fail(what + " is shown " + std::to_string(found.answer.value) + " after " +
                std::to_string(self.seen.value));
  const auto waited = world_.now() - self.since;
  if (self.query.min_index > 0 && found.answer <= self.seen &&
      waited < self.query.wait - self.query.wait / kClockError)
    world_.fail(what + " is answered though nothing is new");
  self.seen = std::max(self.seen, found.answer);
}

void Watchers::look(std::size_t number) {
  world_.after(kLookPause, [this, number] { look(number); });
  auto& self = watchers_[number];
  if (self.at == nullptr) return;
  if (!self.at->alive() || self.at->life() != self.life) return ask(number);
  if (calm_since_ && world_.now() - *calm_since_ > kSettled) check_awake(self);
}

// Only of stale queries: others may still wait until their server is up to date.
void Watchers::check_awake(Watcher& self) {
  if (!self.query.stale) return;
  const auto found = self.at->look(self.query);
  self.overdue = found.ok() && found->answer.value > self.query.min_index ? self.overdue + 1 : 0;
  if (self.overdue > kOverdueMost)
    world_.fail(self.at->name() + " has news and does not tell them to a blocking query");
}

}  // namespace sim
