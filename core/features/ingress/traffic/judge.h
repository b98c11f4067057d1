// SPDX-License-Identifier: MPL-2.0
// Decides from the samples of all proxies what is wrong with each route. history.h judges the answers of a
// route that has instances.
#pragma once

#include "core/features/ingress/traffic/history.h"
#include "core/health/problem.h"

namespace core::ingress {

class TrafficJudge {
 public:
  struct Facts {
    // The ready allocations; failures of their predecessors begin no problem.
    std::set<std::string> instances = {};
    bool first_start = false;              // the route may be unavailable until its first successful response
    health::CauseKind listed = {};         // the route's current problem
    std::set<std::string> addresses = {};  // of the instances
    std::optional<std::uint64_t> version = {};  // the newest among the instances
    // route_stopped or route_missing, if the job is not meant to have an instance for the route.
    health::CauseKind vacancy = {};
    Entry entry = {};
    const RouteMemory* stored = nullptr;  // read at the first call
    WallTime wall = {};
    std::set<WallTime> losses = {};  // as in RouteHistory::Facts
  };
  struct Verdict {
    health::CauseKind cause = {};
    std::string rejection = {};           // of route_closed
    std::vector<RouteFault> faults = {};  // the worst first; `cause` is that of the first
  };

  // Records a sample. Ignores routes for which judge() has not been called yet.
  void note(const usage::RouteSample& sample, Instant now);
  // Unset: there is no evidence yet, so the present problem stays.
  std::optional<Verdict> judge(const usage::RouteKey& route, const Facts& facts, Instant now);
  // Forgets the routes that were not judged at that time.
  void prune(Instant now);
  // REQUIRES: the route has been judged, and not pruned.
  const RouteHistory& history(const usage::RouteKey& route) const { return routes_.at(route).history; }

 private:
  struct Watched {
    RouteHistory history;
    std::set<std::string> instances = {};
    Instant unknown_until = {}, judged = {}, rejected_until = {};
    std::string rejection = {};
    TrafficTrack visits = {};  // while it has no instance
    std::optional<Instant> vacant_since = {}, vacant_at = {}, visited_at = {};
  };

  Watched& watch(const usage::RouteKey& route, const Facts& facts, Instant now);
  static std::optional<Verdict> judge_vacant(Watched& route, const Facts& facts, Instant now);

  std::map<usage::RouteKey, Watched> routes_;
};

}  // namespace core::ingress
