// SPDX-License-Identifier: MPL-2.0
// The leader's gauges about jobs: how many jobs have each status, and for each group of a job how
// many instances have each status. A reader thread counts them from time to time, and only if the
// state has changed.
#pragma once

#include <map>
#include <vector>

#include "agent/server/queries/queries.h"
#include "core/metrics/registry.h"

namespace agent::server {

class JobGauges {
 public:
  // All outlive it. `dispatched`: include the children of parameterized jobs, which may be many.
  JobGauges(net::uv::Loop& loop, core::metrics::Registry& registry, Queries& queries, bool dispatched);

  // Call once per collection interval. Servers that do not lead report no jobs.
  void set(bool leads);

 private:
  struct Told {
    core::metrics::Gauge gauge;
    double value = 0;
  };
  using Group = std::vector<Told>;
  using GroupKey = std::pair<core::model::JobKey, std::string>;

  void count();
  void learn(const store::state::JobCounts& counts);
  void learn(const core::model::JobSummary& job, const std::string& group,
             const core::model::GroupSummary& summary, std::map<GroupKey, Group>& before);
  void forget(std::map<GroupKey, Group>& groups);

  net::uv::Loop& loop_;
  core::metrics::Registry& registry_;
  Queries& queries_;
  bool dispatched_;
  std::map<core::model::JobStatus, Told> by_status_;
  std::map<GroupKey, Group> groups_;
  core::Index counted_;
  core::Instant count_at_;
  bool counting_ = false;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::server
