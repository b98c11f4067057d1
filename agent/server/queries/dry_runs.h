// SPDX-License-Identifier: MPL-2.0
// Answers the queries that run the scheduler on what a caller sent: plans of jobs, simulations, and proposals
// for rebalancing. The scheduler cannot be interrupted, so each runs in a fork of the server (net/isolate),
// which has the state in memory without copying it. Simulations do not take the places of plans.
#pragma once

#include <memory>

#include "core/base/rng.h"
#include "core/model/settings/scheduler_config.h"
#include "core/server/queries/query.h"
#include "net/isolate/pool.h"

namespace agent::server {

class DryRuns {
 public:
  using View = std::shared_ptr<const core::model::StateView>;
  using Done = net::uv::Done<core::server::QueryAnswer>;

  explicit DryRuns(net::uv::Loop& loop);

  // Answers a PlanJob. Errors of limits and of a full queue as in net/isolate/pool.h.
  void plan(View view, const core::server::Query& query, core::model::SchedulerConfig config, core::Rng rng,
            Done done);
  // Answers a Simulate or a PlanRebalance.
  void simulate(View view, const core::server::Query& query, Done done);

 private:
  net::uv::Loop& loop_;
  net::isolate::Pool plans_, simulations_;
};

}  // namespace agent::server
