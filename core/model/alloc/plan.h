// SPDX-License-Identifier: MPL-2.0
// A scheduler's proposal, based on the state at one index, in the compact form that the log stores: the
// resources of a task group once, a short record per placement, and the job only by its id and version.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/base/fields.h"
#include "core/base/fields_once.h"
#include "core/model/alloc/alloc.h"
#include "core/model/alloc/deployment.h"

namespace core::model {

// Resources of one task group as asked for; networks carry no concrete ports yet.
struct PlanGroup {
  std::string name;
  std::map<std::string, Resources> tasks;
  Resources shared;
  Shared<DeploymentId> deployment = {};           // the deployment of this group's placements
  std::optional<std::uint64_t> job_version = {};  // if not the plan's version of the job
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &PlanGroup::name);
    visit("Tasks", &PlanGroup::tasks);
    visit("Shared", &PlanGroup::shared);
    visit("DeploymentID", &PlanGroup::deployment, kLevel2);
    visit("JobVersion", &PlanGroup::job_version, kLevel2);
  }
};

struct Placement {
  AllocId id;               // an existing id is an in-place update
  std::uint32_t group = 0;  // index into Plan::groups
  std::string name;
  NodeId node_id;
  std::string node_name;
  // Concrete networks by task name, "" for the group's; absent where there are none.
  std::map<std::string, std::vector<NetworkResource>> networks;
  Holdings held;
  Kept<AllocMetric> metrics;
  AllocId previous_allocation;
  std::optional<RescheduleTracker> reschedule_tracker;
  bool canary = false;
  std::vector<AllocId> preempted = {};  // on the same node: they stop if the placement is made
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &Placement::id);
    visit("Group", &Placement::group);
    visit("Name", &Placement::name);
    visit("NodeID", &Placement::node_id);
    visit("NodeName", &Placement::node_name);
    visit("Networks", &Placement::networks);
    visit("Held", &Placement::held, kLevel2);
    visit("Metrics", &Placement::metrics);
    visit("Previous", &Placement::previous_allocation);
    visit("Reschedule", &Placement::reschedule_tracker);
    visit("Canary", &Placement::canary, kLevel2);
    visit("Preempted", &Placement::preempted, kLevel2);
  }
};

struct PlanStop {
  AllocId id;
  NodeId node_id;
  DesiredStatus desired_status = DesiredStatus::stop;
  std::string description;
  std::optional<ClientStatus> client_status;  // lost if the node is down; unknown if it may reconnect
  EvalId followup_eval;
  bool rejoined = false;  // its node reconnected, and the replacement is stopped instead
  bool prefetch = false;  // sets DesiredTransition::prefetch
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &PlanStop::id);
    visit("NodeID", &PlanStop::node_id);
    visit("DesiredStatus", &PlanStop::desired_status);
    visit("Description", &PlanStop::description);
    visit("ClientStatus", &PlanStop::client_status);
    visit("FollowupEvalID", &PlanStop::followup_eval);
    visit("Rejoined", &PlanStop::rejoined, kLevel2);
    visit("Prefetch", &PlanStop::prefetch, kLevel3);
  }
  // The allocation keeps running; only its status or description changes.
  bool only_notes() const {
    return desired_status == DesiredStatus::run && client_status != ClientStatus::lost;
  }
};

// An evaluation ends a deployment.
struct DeploymentChange {
  DeploymentId id;
  DeploymentStatus status = DeploymentStatus::successful;
  std::string description;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &DeploymentChange::id);
    visit("Status", &DeploymentChange::status);
    visit("Description", &DeploymentChange::description);
  }
};

struct Plan {
  EvalId eval_id;
  std::int64_t priority = kPriorityDefault;
  bool all_at_once = false;
  JobKey job;  // only its key and version, never the job itself
  std::uint64_t job_version = 0;
  Index job_create_index = {};  // 0 in the plans of earlier releases
  Index snapshot_index;         // index of the view that the scheduler read
  std::vector<PlanGroup> groups;
  std::vector<PlanStop> stops;
  std::vector<Placement> placements;
  std::optional<Deployment> deployment = {};  // to create
  std::vector<DeploymentChange> deployment_changes = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("EvalID", &Plan::eval_id);
    visit("Priority", &Plan::priority);
    visit("AllAtOnce", &Plan::all_at_once);
    visit("Job", &Plan::job);
    visit("JobVersion", &Plan::job_version);
    visit("JobCreateIndex", &Plan::job_create_index);
    visit("SnapshotIndex", &Plan::snapshot_index);
    visit("Groups", &Plan::groups);
    visit("Stops", &Plan::stops);
    visit("Placements", &Plan::placements);
    visit("Deployment", &Plan::deployment, kLevel2);
    visit("DeploymentChanges", &Plan::deployment_changes, kLevel2);
  }
  // False if the job was purged and registered again since: its versions then have the same numbers.
  bool is_for(const Job& registered) const {
    return job_create_index == Index{} || job_create_index == registered.create_index;
  }
  bool empty() const {
    return stops.empty() && placements.empty() && !deployment && deployment_changes.empty();
  }
};

// The job version of the placement.
std::uint64_t version_of(const Plan& plan, const Placement& placement);
// Makes the allocations that a plan's placements create. Those of a group share their resources, unless they
// have ports or cores. The caller sets indexes and times.
class PlacedAllocs {
 public:
  explicit PlacedAllocs(const Plan& plan);
  Allocation of(const Placement& placement, JobPtr job) const;

 private:
  struct Asked {
    Shared<std::map<std::string, Resources>> tasks;
    Shared<Resources> shared;
  };
  const Plan& plan_;
  std::vector<Asked> groups_;
};
inline Allocation placed_alloc(const Plan& plan, const Placement& placement, JobPtr job) {
  return PlacedAllocs(plan).of(placement, std::move(job));
}
// Resources that a placement, or each placement of a group, takes from its node. Reserved cores also count as
// cpu, once it is known which cores they are.
Amount amount(const PlanGroup& group);
Amount amount(const PlanGroup& group, const Holdings& held);
Amount amount(const Plan& plan, const Placement& placement);

}  // namespace core::model

namespace core {
FIELDS_ELSEWHERE(model::Plan)
}  // namespace core
