// SPDX-License-Identifier: MPL-2.0
// Users who register, dispatch and stop jobs, steer deployments and drain nodes; readers who request
// linearizable reads from any server; and clients that send heartbeats, run allocations, are silent for a
// while and register again. Records the acknowledged writes, which must stay visible.
#pragma once

#include <algorithm>
#include <map>
#include <memory>
#include <set>
#include <string>

#include "tests/sim/cluster.h"
#include "tests/sim/jobs.h"

namespace sim {

class Workload {
 public:
  Workload(World& world, Ledger& ledger, Cluster& cluster, const Options& options);

  // Starts all of them. After calm() only the clients continue, without long silences, so that all work can
  // be completed.
  void start();
  void calm() { users_ = false; }
  // Makes every node eligible again.
  void end_drains();

  // The last acknowledged write for a job, and its index.
  struct Known {
    core::Index index;
    bool stopped = false;
    core::Index purged = {};            // by the last acknowledged purge
    std::size_t purges_unanswered = 0;  // each may have been carried out at any time
    core::Index registered = {};        // by the last acknowledged registration

    void note(core::Index at, bool stop) {
      if (!stop) registered = std::max(registered, at);
      if (at <= index) return;
      index = at;
      stopped = stop;
    }
    bool may_be_gone() const { return purged > registered || purges_unanswered > 0; }
  };
  const std::map<core::JobId, Known>& jobs() const { return known_jobs_; }
  const std::set<core::NodeId>& nodes() const { return known_nodes_; }

 private:
  using Told = std::function<void(const core::server::Answer&)>;
  // Sends a request to any server; `told` is not called if it fails or is never answered.
  void submit(core::server::Command command, Told told);
  // Repeats the request until it is acknowledged.
  void insist(const core::server::Command& command);
  void user();
  void reader();
  void steer_deployments();
  void register_job(Kind kind);
  void fail_one_of(const core::JobId& job);
  void stop_job(Kind kind);
  void renew_job(Kind kind);
  void drain(std::size_t node);
  void client(std::size_t node);
  void beat(std::size_t node);
  void report(const core::model::Node& node, const core::model::StateView& view);

  World& world_;
  Ledger& ledger_;
  Cluster& cluster_;
  Options options_;
  core::Rng rng_;
  bool users_ = true;
  std::uint64_t reports_ = 0;
  std::map<core::JobId, Known> known_jobs_;
  std::set<core::NodeId> known_nodes_;
  std::map<core::NodeId, core::Index> seen_;  // clients ignore states older than they have seen
  std::map<core::AllocId, core::model::ClientStatus> ends_;  // as first reported
};

}  // namespace sim
