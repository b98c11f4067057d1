// SPDX-License-Identifier: MPL-2.0
// An evaluation: a reason to run the scheduler for a job, and the outcome.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/base/fields.h"
#include "core/base/fields_once.h"
#include "core/model/job/job.h"
#include "core/model/shape.h"

namespace core::model {

enum class EvalStatus { blocked, pending, complete, failed, canceled };
constexpr std::array<std::string_view, 5> words(EvalStatus) {
  return {"blocked", "pending", "complete", "failed", "canceled"};
}

namespace trigger {  // Evaluation.TriggeredBy
inline constexpr const char* kJobRegister = "job-register";
inline constexpr const char* kJobDeregister = "job-deregister";
inline constexpr const char* kNodeUpdate = "node-update";
inline constexpr const char* kNodeDrain = "node-drain";
inline constexpr const char* kScheduled = "scheduled";
inline constexpr const char* kRollingUpdate = "rolling-update";
inline constexpr const char* kQueuedAllocs = "queued-allocs";
inline constexpr const char* kMaxPlans = "max-plan-attempts";
inline constexpr const char* kAllocFailure = "alloc-failure";
inline constexpr const char* kAllocStop = "alloc-stop";
inline constexpr const char* kPeriodicJob = "periodic-job";
inline constexpr const char* kFailedFollowUp = "failed-follow-up";
inline constexpr const char* kDisconnectTimeout = "max-disconnect-timeout";
inline constexpr const char* kReconnect = "reconnect";
inline constexpr const char* kDeploymentWatcher = "deployment-watcher";
inline constexpr const char* kPreemption = "preemption";
inline constexpr const char* kScaling = "job-scaling";
}  // namespace trigger
namespace core_job {  // JobID of evaluations of type "_core"
inline constexpr const char* kType = "_core";
inline constexpr const char* kEvalGc = "eval-gc";
inline constexpr const char* kNodeGc = "node-gc";
inline constexpr const char* kJobGc = "job-gc";
inline constexpr const char* kDeploymentGc = "deployment-gc";
inline constexpr const char* kForceGc = "force-gc";
inline constexpr const char* kRebalance = "rebalance";
}  // namespace core_job

struct ScoreMeta {
  NodeId node;
  std::map<std::string, double> scores;
  double norm_score = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodeID", &ScoreMeta::node);
    visit("Scores", &ScoreMeta::scores);
    visit("NormScore", &ScoreMeta::norm_score);
  }
};

// Why a scheduler chose this node, or found none.
struct AllocMetric {
  std::int64_t nodes_evaluated = 0, nodes_filtered = 0, nodes_exhausted = 0;
  std::map<std::string, std::int64_t> nodes_available;  // by datacenter
  std::map<std::string, std::int64_t> class_filtered, constraint_filtered, class_exhausted,
      dimension_exhausted;
  std::map<std::string, double> scores;  // "NODEID.binpack", as v0.1.2 reads it
  std::vector<ScoreMeta> score_meta;
  Duration allocation_time{};
  std::int64_t coalesced_failures = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("NodesEvaluated", &AllocMetric::nodes_evaluated);
    visit("NodesFiltered", &AllocMetric::nodes_filtered);
    visit("NodesAvailable", &AllocMetric::nodes_available);
    visit("ClassFiltered", &AllocMetric::class_filtered);
    visit("ConstraintFiltered", &AllocMetric::constraint_filtered);
    visit("NodesExhausted", &AllocMetric::nodes_exhausted);
    visit("ClassExhausted", &AllocMetric::class_exhausted);
    visit("DimensionExhausted", &AllocMetric::dimension_exhausted);
    visit("Scores", &AllocMetric::scores);
    visit("ScoreMetaData", &AllocMetric::score_meta);
    visit("AllocationTime", &AllocMetric::allocation_time);
    visit("CoalescedFailures", &AllocMetric::coalesced_failures);
  }
};

// Why no node was found: "memory exhausted on 3 nodes".
std::string failure_text(const AllocMetric& metric);

struct Evaluation {
  EvalId id;
  std::string ns = "default";
  std::int64_t priority = kPriorityDefault;
  std::string type;  // the job's, or "_core"
  std::string triggered_by;
  JobId job_id;
  Index job_modify_index;
  NodeId node_id;
  Index node_modify_index;
  DeploymentId deployment_id;
  EvalStatus status = EvalStatus::pending;
  std::string status_description;
  Duration wait{};       // delay after it is enqueued
  Timestamp wait_until;  // do not run it earlier
  EvalId next_eval, previous_eval, blocked_eval;
  std::map<std::string, AllocMetric> failed_groups;  // FailedTGAllocs
  // Groups that wait for other jobs, and what they wait for, as in Job::after.
  std::map<std::string, std::vector<std::string>> waits_for;
  std::map<std::string, bool> class_eligibility;
  bool escaped_computed_class = false;
  std::map<std::string, std::int64_t> queued_allocations;
  Index snapshot_index;
  Index create_index, modify_index;
  WallTime create_time, modify_time;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &Evaluation::id);
    visit("Namespace", &Evaluation::ns);
    visit("Priority", &Evaluation::priority);
    visit("Type", &Evaluation::type);
    visit("TriggeredBy", &Evaluation::triggered_by);
    visit("JobID", &Evaluation::job_id);
    visit("JobModifyIndex", &Evaluation::job_modify_index);
    visit("NodeID", &Evaluation::node_id);
    visit("NodeModifyIndex", &Evaluation::node_modify_index);
    visit("DeploymentID", &Evaluation::deployment_id, kLevel2);
    visit("Status", &Evaluation::status);
    visit("StatusDescription", &Evaluation::status_description);
    visit("Wait", &Evaluation::wait);
    visit("WaitUntil", &Evaluation::wait_until);
    visit("NextEval", &Evaluation::next_eval);
    visit("PreviousEval", &Evaluation::previous_eval);
    visit("BlockedEval", &Evaluation::blocked_eval);
    visit("FailedTGAllocs", &Evaluation::failed_groups);
    visit("WaitsFor", &Evaluation::waits_for, kLevel2);
    visit("ClassEligibility", &Evaluation::class_eligibility);
    visit("EscapedComputedClass", &Evaluation::escaped_computed_class);
    visit("QueuedAllocations", &Evaluation::queued_allocations);
    visit("SnapshotIndex", &Evaluation::snapshot_index);
    visit("CreateIndex", &Evaluation::create_index);
    visit("ModifyIndex", &Evaluation::modify_index);
    visit("CreateTime", &Evaluation::create_time);
    visit("ModifyTime", &Evaluation::modify_time);
  }
  bool terminal() const {
    return status == EvalStatus::complete || status == EvalStatus::failed || status == EvalStatus::canceled;
  }
  // Whether it left nothing to be placed later.
  bool placed_all() const {
    return status == EvalStatus::complete && failed_groups.empty() && waits_for.empty();
  }
  JobKey job_key() const { return {ns, job_id}; }
};
using EvalPtr = std::shared_ptr<const Evaluation>;

// The API's Evaluation as JSON text; members that are zero are left out.
std::string eval_to_api(const Evaluation& eval, Shape shape = Shape::current);

}  // namespace core::model

namespace core {
FIELDS_ELSEWHERE(model::AllocMetric)
FIELDS_ELSEWHERE(model::Evaluation)
}  // namespace core
