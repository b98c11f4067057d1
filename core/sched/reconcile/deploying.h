// SPDX-License-Identifier: MPL-2.0
// Brings the allocations of a service or system job to its newest version by a deployment, which counts those
// that were replaced and are healthy. At most `max_parallel` are replaced at a time, and none while one of
// them is unhealthy. A service's canaries run beside the older allocations until they are promoted, those of
// a system job in their place on some of the nodes; nothing else is replaced meanwhile. While a deployment is
// paused, has failed or awaits promotion, lost allocations are replaced in the version that they had.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "core/base/rng.h"
#include "core/model/alloc/deployment.h"
#include "core/model/alloc/plan.h"
#include "core/sched/reconcile/reconcile.h"

namespace core::sched {

// Used for one evaluation: begin() for each group, limit() for each once it is known what can be updated in
// place, then finish() once all is placed.
class Deploying {
 public:
  // `job` is null or stopped if nothing of it is to run; it and the view must outlive this.
  Deploying(const model::Job* job, const model::JobKey& key, const model::StateView& view);

  // The deployment of the job's current version: running, paused or failed. Null if there is none, or it has
  // ended otherwise.
  const model::Deployment* current() const { return current_.get(); }
  void begin(const GroupWork& work, const EvalId& eval, Rng& rng);  // a new id is near that of `eval`
  // How many allocations of work.replace canaries must precede, if the group asks for canaries.
  std::size_t replaced_after_canaries(const GroupWork& work) const;
  // For a new deployment, in which so many of the group's allocations are to be replaced.
  void expect_canaries(const model::TaskGroup& group, std::size_t replaced);
  // Sets work.replace_max, and removes from work.place what has to wait. `allocs` are all of the job.
  void limit(GroupWork& work, const std::vector<model::AllocPtr>& allocs);
  // Lowers work.replace_max as the features ask (core/sched/update_hold.h).
  void apply_hold(GroupWork& work) const;
  // The deployment that new allocations of the group belong to; may be empty.
  const model::Shared<DeploymentId>& id_for(const std::string& group) const;
  // The deployment that the evaluation names, once that is finished.
  DeploymentId id() const;
  // Adds to the plan the new deployment, and those that have ended. `groups` no longer have in `replace` what
  // was placed, or has no room on its node.
  void finish(model::Plan& plan, const std::vector<GroupWork>& groups);

 private:
  model::DeployedGroup* made_group(const std::string& name);
  const model::DeployedGroup* group_of(const std::string& name);
  std::int64_t place_canaries(GroupWork& work, std::int64_t wanted) const;
  void limit_everywhere(GroupWork& work, const model::UpdateStrategy& update);
  void add_canaries(GroupWork& work, std::int64_t wanted, const std::vector<model::AllocPtr>& allocs) const;
  void keep_versions(GroupWork& work) const;
  void finish_everywhere(const model::Plan& plan, const std::vector<GroupWork>& groups);

  const model::Job* job_;
  const model::StateView& view_;
  model::DeploymentPtr current_;
  std::optional<model::Deployment> made_;
  model::Shared<DeploymentId> id_;
  std::vector<model::DeploymentChange> over_;
  bool proven_ = false;   // the version has had a successful deployment
  bool complete_ = true;  // nothing is left to be done for any group
};

}  // namespace core::sched
