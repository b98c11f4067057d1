// SPDX-License-Identifier: MPL-2.0
// The rollout of one version of a job: how many allocations were replaced, how many of the new ones are
// healthy, and the deadline for the next one. A job has at most one active deployment.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/base/fields.h"
#include "core/base/fields_once.h"
#include "core/model/job/job.h"

namespace core::model {

enum class DeploymentStatus { running, paused, failed, successful, cancelled };
constexpr std::array<std::string_view, 5> words(DeploymentStatus) {
  return {"running", "paused", "failed", "successful", "cancelled"};
}

namespace deployment {  // Deployment.StatusDescription
inline constexpr const char* kRunning = "Deployment is running";
inline constexpr const char* kNeedsPromotion = "Deployment is running but requires manual promotion";
inline constexpr const char* kPromotesItself = "Deployment is running pending automatic promotion";
inline constexpr const char* kPaused = "Deployment is paused";
inline constexpr const char* kSuccessful = "Deployment completed successfully";
inline constexpr const char* kJobStopped = "Cancelled because job is stopped";
inline constexpr const char* kNewerVersion = "Cancelled due to newer version of job";
inline constexpr const char* kUnhealthy = "Failed due to unhealthy allocations";
inline constexpr const char* kTooSlow = "Failed due to progress deadline";
inline constexpr const char* kFailedByHand = "Deployment marked as failed";
}  // namespace deployment

struct DeployedGroup {
  bool auto_revert = false, auto_promote = false;
  Duration progress_deadline{};  // 0: the first unhealthy allocation fails it
  Timestamp require_progress_by;
  bool promoted = false;
  std::vector<AllocId> placed_canaries;
  std::int64_t desired_canaries = 0, desired_total = 0, placed_allocs = 0, healthy_allocs = 0,
               unhealthy_allocs = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("AutoRevert", &DeployedGroup::auto_revert);
    visit("AutoPromote", &DeployedGroup::auto_promote);
    visit("ProgressDeadline", &DeployedGroup::progress_deadline);
    visit("RequireProgressBy", &DeployedGroup::require_progress_by);
    visit("Promoted", &DeployedGroup::promoted);
    visit("PlacedCanaries", &DeployedGroup::placed_canaries);
    visit("DesiredCanaries", &DeployedGroup::desired_canaries);
    visit("DesiredTotal", &DeployedGroup::desired_total);
    visit("PlacedAllocs", &DeployedGroup::placed_allocs);
    visit("HealthyAllocs", &DeployedGroup::healthy_allocs);
    visit("UnhealthyAllocs", &DeployedGroup::unhealthy_allocs);
  }
  // The group has canaries, and they were not promoted yet.
  bool awaits_promotion() const { return desired_canaries > 0 && !promoted; }
};

struct Deployment {
  DeploymentId id;
  std::string ns = "default";
  JobId job_id;
  std::uint64_t job_version = 0;
  Index job_modify_index, job_spec_modify_index, job_create_index;
  bool multiregion = false;
  std::map<std::string, DeployedGroup> groups;
  DeploymentStatus status = DeploymentStatus::running;
  std::string status_description;
  Index create_index, modify_index;
  WallTime create_time, modify_time;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &Deployment::id);
    visit("Namespace", &Deployment::ns);
    visit("JobID", &Deployment::job_id);
    visit("JobVersion", &Deployment::job_version);
    visit("JobModifyIndex", &Deployment::job_modify_index);
    visit("JobSpecModifyIndex", &Deployment::job_spec_modify_index);
    visit("JobCreateIndex", &Deployment::job_create_index);
    visit("IsMultiregion", &Deployment::multiregion);
    visit("TaskGroups", &Deployment::groups);
    visit("Status", &Deployment::status);
    visit("StatusDescription", &Deployment::status_description);
    visit("CreateIndex", &Deployment::create_index);
    visit("ModifyIndex", &Deployment::modify_index);
    visit("CreateTime", &Deployment::create_time);
    visit("ModifyTime", &Deployment::modify_time);
  }
  bool active() const { return status == DeploymentStatus::running || status == DeploymentStatus::paused; }
  JobKey job_key() const { return {ns, job_id}; }
};
using DeploymentPtr = std::shared_ptr<const Deployment>;

// Whether the deployment is of the job's current version.
inline bool is_of(const Deployment& deployment, const Job& job) {
  return deployment.job_create_index == job.create_index && deployment.job_version == job.version;
}
// The status description of a running deployment, which says whether it needs promotion.
std::string running_description(const Deployment& deployment);

}  // namespace core::model

namespace core {
FIELDS_ELSEWHERE(model::Deployment)
}  // namespace core
