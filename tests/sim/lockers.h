// SPDX-License-Identifier: MPL-2.0
// Programs that compete for the lock of one variable. Each renews it, releases it, or is silent until the
// lock has lapsed. Fails the run if two of them have reason to believe that they hold it.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "tests/sim/cluster.h"

namespace sim {

class Lockers {
 public:
  Lockers(World& world, const Ledger& ledger, Cluster& cluster);

  void start();
  // All faults have ended: the lock must be acquired again. They go on for a while, and then stop.
  void calm();
  // How often the lock was acquired since then.
  std::uint64_t acquired() const { return acquired_; }

 private:
  struct Locker {
    std::string name;
    core::Instant until{};    // holds the lock until then, as far as it knows
    std::uint64_t round = 0;  // after each release a new one begins, with a lock id of its own
    std::string id() const { return name + "-" + std::to_string(round); }
  };

  void turn(std::size_t number);
  void ask(std::size_t number, core::server::Command command);
  void holds(std::size_t number, core::Instant since);
  void submit(core::server::Command command, Node::AnswerDone done);

  World& world_;
  const Ledger& ledger_;
  Cluster& cluster_;
  core::Rng rng_;
  std::vector<Locker> lockers_;
  std::uint64_t acquired_ = 0;
  bool active_ = true;
};

}  // namespace sim
