// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/client/history.h"

#include "tests/sim/client/allocs.h"
#include "tests/sim/client/checkers.h"

namespace sim::client {
namespace {

using namespace std::chrono_literals;

constexpr core::Duration kUserPause = 2s, kLookPause = 100ms;
// The client waits up to a minute before it asks servers again that were away.
constexpr core::Duration kCalm = 150s;

std::vector<Strike> plan(core::Rng rng) {
  const auto pause = std::chrono::milliseconds(rng.between(1000, 20'000));
  return plan_strikes(rng, pause, kTrouble);
}

}  // namespace

History::History(std::uint64_t seed, const Setup& setup)
    : world_(seed),
      rng_(world_.rng().fork()),
      calm_at_(setup.trouble),
      planned_(plan(world_.rng().fork())),
      strikes_(setup.only ? pick(planned_, *setup.only) : planned_),
      servers_(world_),
      processes_(world_),
      host_(world_, servers_, processes_) {
  world_.set_talking(setup.talk);
}

Outcome History::run() {
  host_.start_agent();
  user();
  look_around();
  for (const auto& one : strikes_)
    if (one.at < calm_at_) world_.after(one.at - world_.now(), [this, one] { strike(core::Rng(one.seed)); });
  world_.run_until(calm_at_);
  processes_.calm();
  world_.run_until(calm_at_ + kCalm);
  for (const auto& [id, alloc] : servers_.allocs())
    if (auto breach = check_settled(alloc, processes_); !breach.empty()) world_.fail(std::move(breach));
  return {.broken = world_.broken(),
          .history = world_.history(),
          .allocs = servers_.allocs().size(),
          .faults = strikes_.size()};
}

void History::user() {
  if (world_.now() >= calm_at_) return;
  const auto& allocs = servers_.allocs();
  if (!allocs.empty() && rng_.chance(400)) {
    const auto& one =
        std::next(allocs.begin(), static_cast<std::ptrdiff_t>(rng_.below(allocs.size())))->second;
    const bool replaced = !one.server_terminal() && rng_.chance(700);
    servers_.stop(one.id);
    if (replaced) replace(one);
  } else {
    auto alloc = draw_alloc(allocs.size(), world_.wall(), rng_);
    if (rng_.chance(200)) servers_.stop_elsewhere(alloc.name, rng_.jitter(20s));
    servers_.place(std::move(alloc));
  }
  world_.after(rng_.jitter(kUserPause), [this] { user(); });
}

// The successor has the name or the port of the old allocation, and may itself be replaced before it starts.
void History::replace(const core::model::Allocation& old) {
  auto next = draw_alloc(servers_.allocs().size(), world_.wall(), rng_);
  if (rng_.chance(700))
    next.name = old.name;
  else
    next.shared = old.shared;
  if (next.name == old.name && rng_.chance(500)) next.previous_allocation = old.id;
  const auto id = next.id;
  servers_.place(std::move(next));
  if (!rng_.chance(300)) return;
  world_.after(rng_.jitter(kKillTimeout), [this, id] {
    if (servers_.allocs().at(id).server_terminal()) return;
    servers_.stop(id);
    replace(servers_.allocs().at(id));
  });
}

void History::strike(core::Rng rng) {
  const auto length = rng.jitter(rng.chance(500) ? 500ms : 8s);
  if (rng.chance(300)) return servers_.go_away(length);
  host_.kill_agent();
  world_.after(length, [this] { host_.start_agent(); });
}

void History::look_around() {
  for (const auto& [id, alloc] : servers_.allocs())
    for (const auto& breach :
         {check_time_limit(alloc, host_, processes_, world_), check_health(alloc, processes_, world_.wall()),
          check_ended(alloc, processes_)})
      if (!breach.empty()) return world_.fail(breach);
  world_.after(kLookPause, [this] { look_around(); });
}

}  // namespace sim::client
