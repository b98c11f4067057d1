// SPDX-License-Identifier: MPL-2.0
// The event loop of a server whose work takes time. Events wait for each other in the order of their arrival,
// and requests wait in core/server/load/backlog.h, as in agent/server/work_queue.
#pragma once

#include <deque>
#include <functional>
#include <utility>

#include "core/server/load/backlog.h"
#include "tests/sim/world.h"

namespace sim {

class Processor {
 public:
  // A request of a user takes `cost`. Every other event, and a refusal, takes a two-hundredth of that.
  Processor(World& world, core::Duration cost) : world_(world), cost_(cost) {}

  void post(std::function<void()> event) {
    events_.push_back(std::move(event));
    if (!std::exchange(busy_, true)) world_.after({}, [this] { next(); });
  }

  // REQUIRES: called by an event.
  void admit(core::server::Lane lane, core::server::Backlog::Work work) {
    schedule_turn();
    if (!backlog_.may_run_at_once(lane, world_.now()))
      return backlog_.add(lane, std::move(work), world_.now());
    spent_ += cost_;
    work(core::ok_status());
  }

 private:
  void next() {
    busy_ = !events_.empty();
    if (!busy_) return;
    const auto event = std::move(events_.front());
    events_.pop_front();
    spent_ = cost_ / 200;
    event();
    world_.after(spent_, [this] { next(); });
  }

  void schedule_turn() {
    if (std::exchange(turn_scheduled_, true)) return;
    post([this] {
      turn_scheduled_ = false;
      backlog_.begin_turn();
      drain();
    });
  }

  // Nothing else runs until the backlog ends the slice.
  void drain() {
    const auto taken = backlog_.take(world_.now());
    if (!taken) return backlog_.needs_turn() ? schedule_turn() : void();
    if (taken->admitted.ok()) spent_ += cost_;
    taken->work(taken->admitted);
    events_.emplace_front([this] { drain(); });
  }

  World& world_;
  core::Duration cost_, spent_{};
  core::server::Backlog backlog_;
  std::deque<std::function<void()>> events_;
  bool busy_ = false, turn_scheduled_ = false;
};

}  // namespace sim
