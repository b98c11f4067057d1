// SPDX-License-Identifier: MPL-2.0
// One run of a client, determined by its seed: allocations come and go while faults occur, then everything
// heals, and all work must be completed. Last, all allocations are removed, and nothing may be left.
#pragma once

#include <vector>

#include "tests/sim/client/host.h"
#include "tests/sim/setup.h"
#include "tests/sim/strikes.h"

namespace sim::client {

struct Outcome {
  std::string broken;    // the first violation; empty: none
  core::Digest history;  // equal for equal runs
  std::uint64_t allocs = 0, faults = 0;
};

class History {
 public:
  History(std::uint64_t seed, const Setup& setup);
  Outcome run();
  const std::vector<Strike>& planned() const { return planned_; }

 private:
  void user();
  void replace(const core::model::Allocation& old);
  void strike(core::Rng rng);
  void kill_agent(core::Duration length);
  // outages.cpp
  void strike_outage(core::Rng rng);
  void pause_agent(core::Duration length);
  void watch_absence();

  core::model::Allocation draw();
  void look_around();
  void await_settled();
  void clear_out();

  World world_;
  core::Rng rng_;
  bool edits_;    // services mount an attachment, which gets revisions in place
  bool outages_;  // plain services and long outages, in place of neighbours and their faults
  core::Instant calm_at_, present_at_{};
  std::vector<Strike> planned_, strikes_;
  Machine machine_;
  Servers& servers_ = machine_.servers;
  std::unique_ptr<Host> host_;  // null while no agent runs
};

}  // namespace sim::client
