// SPDX-License-Identifier: MPL-2.0
// The texts of a route's problem.
#pragma once

#include "core/features/ingress/proxy_config.h"
#include "core/features/ingress/traffic/judge.h"

namespace core::ingress {

struct TroubledRoute {
  usage::RouteKey key = {};
  const Route* route = nullptr;  // null: the proxies have none
  model::JobPtr job = {};        // null: it no longer exists
  std::string group = {};        // the one that is meant to serve the route
  const RouteMemory* memory = nullptr;
};

std::string route_problem_id(const usage::RouteKey& route);
// Advises to correct the job or to revert it to `good`. Empty if the cluster no longer has that version.
std::string revert_advice(const model::JobPtr& job, std::optional<std::uint64_t> good);
// REQUIRES: a `memory` with a loss for route_missing.
health::Problem route_problem(const TroubledRoute& about, const TrafficJudge::Verdict& verdict);

}  // namespace core::ingress
