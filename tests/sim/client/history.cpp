// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/client/history.h"

#include "tests/sim/client/allocs.h"
#include "tests/sim/client/checkers.h"
#include "tests/sim/client/neighbour_checkers.h"
#include "tests/sim/watches/watches.h"

namespace sim::client {
namespace {

constexpr core::Duration kUserPause = 2s, kLookPause = 100ms;
// The client waits up to a minute before it asks servers again that were away.
constexpr core::Duration kCalm = 150s;
// New tokens restart tasks for ever, so each allocation must be settled at some moment of this time.
constexpr core::Duration kSettleWindow = 20s, kClearOut = 60s;

std::vector<Strike> plan(core::Rng rng) {
  const auto pause = std::chrono::milliseconds(rng.between(500, 10'000));
  return plan_strikes(rng, pause, kTrouble);
}

}  // namespace

History::History(std::uint64_t seed, const Setup& setup)
    : world_(seed),
      rng_(world_.rng().fork()),
      edits_(seed % 8 == 5),
      outages_(seed % 4 == 3),
      calm_at_(setup.trouble),
      planned_(plan(world_.rng().fork())),
      strikes_(setup.only ? pick(planned_, *setup.only) : planned_),
      machine_(world_) {
  world_.set_talking(setup.talk);
}

Outcome History::run() {
  host_ = std::make_unique<Host>(machine_);
  user();
  look_around();
  for (const auto& one : strikes_)
    if (one.at < calm_at_) world_.after(one.at - world_.now(), [this, one] { strike(core::Rng(one.seed)); });
  world_.run_until(calm_at_);
  machine_.processes.calm();
  world_.run_until(calm_at_ + kCalm);
  await_settled();
  clear_out();
  for (const auto watch : {watches::watch_tasks, watches::watch_servers})
    if (auto breach = watch(rng_.fork()); !breach.empty() && world_.broken().empty())
      world_.fail(std::move(breach));
  return {.broken = world_.broken(),
          .history = world_.history(),
          .allocs = servers_.allocs().size(),
          .faults = strikes_.size()};
}

void History::await_settled() {
  const auto end = world_.now() + kSettleWindow;
  std::set<core::AllocId> settled;
  while (settled.size() < servers_.allocs().size() && world_.broken().empty()) {
    for (const auto& [id, alloc] : servers_.allocs()) {
      auto breach = check_settled(alloc, machine_.processes);
      if (breach.empty()) breach = check_converged(alloc, machine_);
      if (breach.empty()) settled.insert(id);
      if (!settled.contains(id) && world_.now() >= end) return world_.fail(std::move(breach));
    }
    world_.run_until(world_.now() + kLookPause);
  }
}

// In every second history the agent dies once more meanwhile.
void History::clear_out() {
  if (!world_.broken().empty()) return;
  for (const auto& [id, alloc] : servers_.allocs()) servers_.stop(id);
  if (rng_.chance(500) && !strikes_.empty()) world_.after(rng_.jitter(1s), [this] { kill_agent(1s); });
  world_.after(kClearOut / 2, [this] { servers_.purge(); });
  world_.run_until(world_.now() + kClearOut);
  if (!world_.broken().empty()) return;
  if (auto breach = check_nothing_left(*host_, machine_); !breach.empty()) world_.fail(std::move(breach));
}

core::model::Allocation History::draw() {
  auto alloc = (outages_ ? draw_plain_service : draw_alloc)(servers_.allocs().size(), world_.wall(), rng_);
  if (edits_ && !alloc.job->ends()) edit_mount(alloc);
  return alloc;
}

void History::user() {
  if (world_.now() >= calm_at_) return;
  if (rng_.chance(400)) world_.after(rng_.jitter(kUserPause), [this] { machine_.consul.change_key(); });
  if (!outages_ && rng_.chance(200)) machine_.registry.move_tag();
  const auto& allocs = servers_.allocs();
  for (const auto& [id, alloc] : allocs)
    if (is_container(alloc, kMain) && !alloc.terminal() &&
        alloc.client_status == core::model::ClientStatus::running && rng_.chance(100))
      servers_.update(id, draw_next_version(alloc, rng_));
  for (const auto& [id, alloc] : allocs)
    if (!mounted_revision(alloc).empty() && !alloc.terminal() && rng_.chance(300)) servers_.update_mount(id);
  if (!allocs.empty() && rng_.chance(400)) {
    const auto& one =
        std::next(allocs.begin(), static_cast<std::ptrdiff_t>(rng_.below(allocs.size())))->second;
    const bool replaced = !one.server_terminal() && rng_.chance(700);
    servers_.stop(one.id);
    if (replaced) replace(one);
  } else {
    auto alloc = draw();
    if (rng_.chance(200)) servers_.stop_elsewhere(alloc.name, rng_.jitter(20s));
    servers_.place(std::move(alloc));
  }
  world_.after(rng_.jitter(kUserPause), [this] { user(); });
}

// The successor has the name or the port of the old allocation, and may itself be replaced before it starts.
void History::replace(const core::model::Allocation& old) {
  auto next = draw();
  // Only with the same driver can it take over a kept container.
  const auto driver = [](const core::model::Allocation& one) { return group_of(one).tasks.front().driver; };
  if (rng_.chance(700))
    while (driver(next) != driver(old)) next = draw();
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
  if (outages_) return strike_outage(rng);
  const auto length = rng.jitter(rng.chance(500) ? 500ms : 8s);
  const auto kind = rng.below(120);
  if (kind < 35) return kill_agent(length);
  // Longer than the lifetime of some tokens and leases.
  const auto outage = rng.chance(300) ? rng.jitter(40s) : length;
  machine_.disturbed_until = std::max(machine_.disturbed_until, world_.now() + outage);
  if (kind < 50) return servers_.go_away(length);
  if (kind < 60) return machine_.vault.seal(outage);
  if (kind < 65) return machine_.vault.elect(length);
  if (kind < 70) return machine_.vault.revoke_all();
  if (kind < 78) return machine_.consul.restart(outage);
  if (kind < 86) return machine_.engine.restart(length, rng.chance(500));
  if (kind < 93) return machine_.engine.slow_down(outage);
  if (kind < 100) return machine_.storage.hang(outage);
  if (kind < 104) return machine_.consul.lose_tokens();
  machine_.registry.misbehave(static_cast<Registry::Fault>(kind % 4), outage);
}

void History::kill_agent(core::Duration length) {
  world_.say("the agent is killed");
  machine_.disturbed_until = std::max(machine_.disturbed_until, world_.now() + length);
  machine_.lost_records = machine_.lost_records || (host_ && host_->cannot_save());
  host_.reset();
  world_.after(length, [this] {
    if (!host_) host_ = std::make_unique<Host>(machine_);
  });
}

void History::look_around() {
  const auto& processes = machine_.processes;
  if (outages_) watch_absence();
  for (const auto& [id, alloc] : servers_.allocs())
    for (const auto& breach :
         {check_time_limit(alloc, host_.get(), processes, world_),
          outages_ ? "" : check_health(alloc, processes, world_.wall()),
          machine_.lost_records ? "" : check_ended(alloc, processes), check_lease(alloc, machine_),
          outages_ ? check_stopped(alloc, host_.get(), machine_) : "",
          processes.runs({id, kMain}) ? check_surroundings(alloc, machine_) : "",
          check_credentials_in_use(alloc, machine_), check_identity_change(alloc, host_.get(), machine_),
          check_service_health(alloc, host_.get(), machine_), check_prefetch(alloc, servers_)})
      if (!breach.empty()) return world_.fail(breach);
  world_.after(kLookPause, [this] { look_around(); });
}

}  // namespace sim::client
