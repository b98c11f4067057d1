// SPDX-License-Identifier: MPL-2.0
// Decides from the samples of all proxies whether the requests of a route are failing.
//
// It considers the last half minute that had requests, and goes further back until it has five requests.
// Responses with 4xx do not count. A problem begins when failures have lasted for most of that time, and ends
// when their share falls below half the threshold.
#pragma once

#include <deque>
#include <set>

#include "core/health/problem.h"
#include "core/usage/traffic.h"

namespace core::ingress {

class TrafficJudge {
 public:
  struct Facts {
    // The ready allocations; failures of their predecessors are forgotten.
    std::set<std::string> instances = {};
    bool first_start = false;       // the route may be unavailable until its first successful response
    health::CauseKind listed = {};  // the route's current problem
  };
  struct Verdict {
    health::CauseKind cause = {};
    bool most = false;         // most requests are affected
    bool unavailable = false;  // most errors are 502 or 503 (Traffic::unavailable)
    std::string subject = {};  // the address of a failing replica, or a proxy's rejection
  };

  // Records a sample. Ignores routes for which judge() has not been called yet.
  void note(const usage::RouteSample& sample, Instant now);
  // Unset: no request has been seen yet, so the present problem stays.
  std::optional<Verdict> judge(const usage::RouteKey& route, const Facts& facts, Instant now);
  // Forgets the routes that were not judged at that time.
  void prune(Instant now);

 private:
  struct Interval {
    Instant began;
    usage::RouteSample sample = {};
  };
  struct History {
    std::deque<Interval> intervals = {};  // newest first; only those with requests that count
    std::set<std::string> instances = {};
    Instant unknown_until = {}, judged = {}, rejected_until = {};
    std::string rejection = {};
    bool has_served = false;
  };

  std::map<usage::RouteKey, History> routes_;
};

}  // namespace core::ingress
