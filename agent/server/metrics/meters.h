// SPDX-License-Identifier: MPL-2.0
// The counters and timers of a server, under Nomad's names. ServerDriver owns them and lends them to the
// other parts.
#pragma once

#include <array>
#include <map>
#include <string_view>
#include <variant>

#include "core/metrics/registry.h"
#include "core/server/commands/command.h"
#include "core/server/load/load.h"
#include "core/server/queries/query.h"

namespace agent::server {

struct Meters {
  Meters() = default;  // records nothing
  explicit Meters(core::metrics::Registry& registry);

  // The time from request to answer, measured where the command or query is carried out.
  const core::metrics::Sample& of(const core::server::Command& command) const {
    return commands[command.index()];
  }
  const core::metrics::Sample& of(const core::server::QueryRequest& query) const {
    if (const auto* other = query.get_if<core::server::FeatureQuery>())
      if (const auto found = feature_queries.find(&other->row()); found != feature_queries.end())
        return found->second;
    return queries[query.index()];
  }
  // The time that the scheduler of this job type took for an evaluation.
  const core::metrics::Sample& scheduler(std::string_view type) const;

  core::metrics::Counter rpc_requests, rpc_queries, rpc_connections;
  core::metrics::Counter raft_applies, became_leader, became_candidate, became_follower;
  core::metrics::Gauge raft_batch;
  core::metrics::Sample raft_commit, raft_dispatch, raft_contact;
  core::metrics::Counter members_joined, members_failed, members_left, members_updated;

  std::array<core::metrics::Sample, core::server::CommandKinds::kCount + 1>
      commands;  // the last: of features
  std::array<core::metrics::Sample, core::server::QueryKinds::kCount + 1> queries;
  std::map<const core::server::QueryRow*, core::metrics::Sample> feature_queries;
  core::metrics::Sample service, batch, system;
  core::metrics::Sample plan_submit;
  core::metrics::Sample loop_turn, loop_wait;
  core::metrics::Counter loop_refused;
  std::array<core::metrics::Counter, core::server::kActivities> loop_busy;
};

}  // namespace agent::server
