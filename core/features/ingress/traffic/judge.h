// SPDX-License-Identifier: MPL-2.0
// Decides from the samples of all proxies whether the visitors of a route are hurt.
//
// It looks at the last half minute with requests, and further back until it has five of them. Answers of 4xx
// do not count. A fault begins when failures have gone on for most of that time, and ends when their share
// has halved.
#pragma once

#include <deque>
#include <set>

#include "core/health/problem.h"
#include "core/usage/traffic.h"

namespace core::ingress {

class TrafficJudge {
 public:
  struct Facts {
    std::set<std::string> instances = {};  // the ready allocations; what their predecessors did is forgotten
    bool first_start = false;              // it may be unavailable until its first good answer
    health::CauseKind listed = {};         // its present problem
  };
  struct Verdict {
    health::CauseKind cause = {};
    bool most = false;         // of the requests are hit
    bool unavailable = false;  // as in Traffic, most of the errors
    std::string subject = {};  // the address of a failing replica, or a proxy's rejection
  };

  // Ignores routes that were not judged yet.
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
