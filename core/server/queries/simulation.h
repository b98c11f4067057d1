// SPDX-License-Identifier: MPL-2.0
// Simulates the scheduler's work on a cluster if nodes or jobs came or went: the real scheduler works on a
// copy of the state until nothing more can be placed. Tasks of the copy start at once and are healthy, and
// updates replace all allocations at once, so the result is what the cluster would come to, not the way
// there.
#pragma once

#include <string>
#include <vector>

#include "core/model/view.h"
#include "core/server/queries/losses.h"
#include "core/server/queries/query.h"

namespace core::server {

enum class Becomes { placed, moved, replaced, stopped };  // replaced: on the node where it was
constexpr std::array<std::string_view, 4> words(Becomes) {
  return {"placed", "moved", "replaced", "stopped"};
}

struct SimulatedAlloc {
  Becomes becomes = Becomes::placed;
  model::JobKey job;
  std::string group, name;
  AllocId id;  // empty: there is none yet
  NodeId from, to;
  std::string from_name, to_name;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Becomes", &SimulatedAlloc::becomes);
    visit("Job", &SimulatedAlloc::job);
    visit("TaskGroup", &SimulatedAlloc::group);
    visit("Name", &SimulatedAlloc::name);
    visit("AllocID", &SimulatedAlloc::id);
    visit("FromNodeID", &SimulatedAlloc::from);
    visit("FromNodeName", &SimulatedAlloc::from_name);
    visit("ToNodeID", &SimulatedAlloc::to);
    visit("ToNodeName", &SimulatedAlloc::to_name);
  }
};

// Allocations of a group for which there would be no room, or which would wait for other jobs.
struct SimulatedGap {
  model::JobKey job;
  std::string group;
  std::int64_t count = 0;
  bool before = false;  // some of the group have no place today, either
  model::AllocMetric metrics;
  std::vector<std::string> remedies;  // what would help: see core/sched/remedy.h
  std::vector<std::string> waits_for;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Job", &SimulatedGap::job);
    visit("TaskGroup", &SimulatedGap::group);
    visit("Count", &SimulatedGap::count);
    visit("Before", &SimulatedGap::before);
    visit("Metrics", &SimulatedGap::metrics);
    visit("WouldHelp", &SimulatedGap::remedies);
    visit("WaitsFor", &SimulatedGap::waits_for);
  }
};

struct Simulated {
  std::vector<SimulatedAlloc> allocs;
  std::vector<SimulatedGap> unplaced;
  std::optional<Losses> losses = {};  // only if nodes are removed
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Allocs", &Simulated::allocs);
    visit("Unplaced", &Simulated::unplaced);
    visit("Losses", &Simulated::losses);
  }
};

// Errc::not_found, conflict: a node or job that does not exist, or several nodes that the text may mean; else
// the error that registering a job would give.
Result<Simulated> simulate(const model::StateView& view, Simulate request);

}  // namespace core::server
