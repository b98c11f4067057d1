// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/lockers.h"

#include <utility>

namespace sim {
namespace {

using namespace std::chrono_literals;
using core::server::Answer;

constexpr std::size_t kLockers = 3;
constexpr core::Duration kLockTtl = 10s, kLockDelay = 1s;  // the delay also covers clocks that are too fast
constexpr core::Duration kLockerPause = 2s, kLockerSilence = 15s;
constexpr core::Duration kCalmLocking = 45s;

const core::model::VariableKey kDoor{"default", "door"};

}  // namespace

Lockers::Lockers(World& world, const Ledger& ledger, Cluster& cluster)
    : world_(world), ledger_(ledger), cluster_(cluster), rng_(world.rng().fork()) {
  for (std::size_t i = 0; i < kLockers; ++i) lockers_.push_back({.name = "locker-" + std::to_string(i)});
}

void Lockers::start() {
  for (std::size_t i = 0; i < kLockers; ++i) world_.after(rng_.jitter(kLockerPause), [this, i] { turn(i); });
}

void Lockers::calm() {
  acquired_ = 0;
  world_.after(kCalmLocking, [this] { active_ = false; });
}

void Lockers::turn(std::size_t number) {
  if (!active_) return;
  auto& self = lockers_[number];
  auto pause = rng_.jitter(kLockerPause);
  if (self.until <= world_.now()) {
    ask(number,
        core::server::SetVariable{
            .variable = kDoor,
            .items = {},
            .sealed = {"key", "items"},
            .check_index = {},
            .acquire = core::model::VariableLock{.id = self.id(), .ttl = kLockTtl, .delay = kLockDelay},
            .keep_items = true});
  } else if (rng_.chance(200)) {
    submit(core::server::ReleaseLock{kDoor, self.id()}, [](const core::Result<Answer>&) {});
    ++self.round;
    self.until = {};
  } else if (rng_.chance(200)) {
    pause = rng_.jitter(kLockerSilence);
  } else {
    ask(number, core::server::RenewLock{kDoor, self.id()});
  }
  world_.after(pause, [this, number] { turn(number); });
}

void Lockers::ask(std::size_t number, core::server::Command command) {
  submit(std::move(command), [this, number, since = world_.now(),
                              round = lockers_[number].round](const core::Result<Answer>& answer) {
    if (answer.ok() && round == lockers_[number].round) holds(number, since);
  });
}

void Lockers::holds(std::size_t number, core::Instant since) {
  auto& self = lockers_[number];
  self.until = std::max(self.until, since + kLockTtl);
  if (self.until <= world_.now()) return;  // the answer came too late
  ++acquired_;
  // A restore takes back the locks that were granted before it.
  const auto restored = ledger_.restored_at();
  for (const auto& other : lockers_)
    if (other.name != self.name && other.until > world_.now() &&
        !(restored && std::min(self.until, other.until) <= *restored + kLockTtl))
      world_.fail(self.name + " holds the lock, and so does " + other.name);
}

// Sometimes a server that only believes that it leads.
void Lockers::submit(core::server::Command command, Node::AnswerDone done) {
  auto* const leads = rng_.chance(300) ? cluster_.claimant() : nullptr;
  if (auto* node = leads != nullptr ? leads : cluster_.any())
    node->submit(std::move(command), std::move(done));
}

}  // namespace sim
