// SPDX-License-Identifier: MPL-2.0
// What happens to one server: power failures, pauses, and a disk that fails or is full.
#include <utility>

#include "tests/sim/overload/processor.h"
#include "tests/sim/server/node.h"

namespace sim {

using core::Errc;
using core::Error;

void Node::cut_power(test::Crash how) {
  world_.say(name_ + " loses its power");
  disk_.crash(how, rng_);
  die();
}

void Node::cut_power_at(std::uint64_t change, test::Crash how) {
  power_cut_ = PowerCut{disk_.operations() + change, how};
}

void Node::fail_disk(test::FaultyDisk::Operation::Kind kind, std::uint64_t skipped) {
  disk_fault_ = DiskFault{kind, skipped};
}

void Node::set_full(bool full) { disk_.set_capacity(full ? disk_.used() : UINT64_MAX); }

void Node::calm() {
  power_cut_.reset();
  vote_cut_.reset();
  disk_fault_.reset();
  set_full(false);
  resume();
  calm_ = true;
  if (load_begun_) later(options_.timings.apply, [this] { end_load(); });
}

void Node::resume() {
  if (!std::exchange(paused_, false)) return;
  std::vector<std::vector<std::function<void()>>> held;
  for (auto& [source, events] : std::exchange(held_, {})) held.push_back(std::move(events));
  rng_.shuffle(held);
  for (const auto& events : held)
    for (const auto& event : events)
      if (alive()) event();  // an earlier event may have killed the server
}

void Node::when_awake(std::function<void()> event, const std::string& source) {
  if (!paused_) return processor_ != nullptr ? processor_->post(std::move(event)) : event();
  held_[source].push_back([this, life = life_, event = std::move(event)] {
    if (life == life_) when_awake(event);
  });
}

std::optional<test::Crash> Node::power_goes(const test::FaultyDisk::Operation& operation) const {
  if (power_cut_ && operation.changes() && operation.number >= power_cut_->at_change) return power_cut_->how;
  const bool vote =
      operation.kind == test::FaultyDisk::Operation::Kind::sync && operation.path == name_ + "/hard_state";
  return vote ? vote_cut_ : std::nullopt;
}

std::optional<Error> Node::on_disk_call(const test::FaultyDisk::Operation& operation) {
  const Error gone{Errc::io, operation.path + ": the power is gone"};
  if (dying_) return gone;
  if (watcher_ && operation.changes()) watcher_(operation);
  if (const auto how = power_goes(operation)) {
    dying_ = true;
    world_.after(core::Duration(1), [this, life = life_, how = *how] {
      if (life == life_) cut_power(how);
    });
    return gone;
  }
  if (!disk_fault_ || operation.kind != disk_fault_->kind || disk_fault_->skipped-- > 0) return std::nullopt;
  disk_fault_.reset();
  disk_failed_ = true;
  world_.say(name_ + ": an operation fails on " + operation.path);
  return Error{Errc::io, operation.path + ": input/output error"};
}

}  // namespace sim
