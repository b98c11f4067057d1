// SPDX-License-Identifier: MPL-2.0
// Commands about jobs; see core/server/types.h.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "core/base/feature_level.h"
#include "core/base/fields.h"
#include "core/model/caller.h"
#include "core/model/log/event_jobs.h"

namespace core::server {

struct RegisterJob {
  static constexpr const char* kName = "Job.Register";
  static constexpr std::uint16_t kMethod = 1;
  static constexpr FeatureLevel kSince = kLevel1;
  static constexpr auto kCaller = model::Caller::none;
  model::Job job;
  bool enforce_index = false;
  Index job_modify_index;
  bool preserve_counts = false;
  bool by_management = false;  // with a management token: also while others may register no jobs
  bool preserve_resources = false;
  std::int64_t eval_priority = 0;  // 0: the job's
  std::optional<model::JobSubmission> submission = {};
  std::optional<model::GroupScaling> scaling = {};
  bool stopped = false;  // it is stored, and nothing of it runs
  bool stable = false;   // see model::JobRegistered
  bool reverts = false;  // the job is a stored version, so limits that came later do not apply
  std::map<std::string, model::SealedItems> attachments = {};  // see model::JobRegistered
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Job", &RegisterJob::job);
    visit("EnforceIndex", &RegisterJob::enforce_index);
    visit("JobModifyIndex", &RegisterJob::job_modify_index);
    visit("PreserveCounts", &RegisterJob::preserve_counts);
    visit("ByManagement", &RegisterJob::by_management);
    visit("PreserveResources", &RegisterJob::preserve_resources);
    visit("EvalPriority", &RegisterJob::eval_priority);
    visit("Submission", &RegisterJob::submission);
    visit("Scaling", &RegisterJob::scaling);
    visit("Stopped", &RegisterJob::stopped);
    visit("Stable", &RegisterJob::stable);
    visit("Reverts", &RegisterJob::reverts);
    visit("Attachments", &RegisterJob::attachments);
  }
};
struct DeregisterJob {
  static constexpr const char* kName = "Job.Deregister";
  static constexpr std::uint16_t kMethod = 2;
  static constexpr FeatureLevel kSince = kLevel1;
  static constexpr auto kCaller = model::Caller::none;
  model::JobKey job;
  bool purge = false;
  std::int64_t eval_priority = 0;  // 0: the job's
  bool no_shutdown_delay = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Job", &DeregisterJob::job);
    visit("Purge", &DeregisterJob::purge);
    visit("EvalPriority", &DeregisterJob::eval_priority);
    visit("NoShutdownDelay", &DeregisterJob::no_shutdown_delay);
  }
};
struct ForcePeriodic {  // starts a child of a periodic job now
  static constexpr const char* kName = "Periodic.Force";
  static constexpr std::uint16_t kMethod = 15;
  static constexpr FeatureLevel kSince = kLevel2;
  model::JobKey job;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Job", &ForcePeriodic::job);
  }
};
struct DispatchJob {  // starts a child of a parameterized job
  static constexpr const char* kName = "Job.Dispatch";
  static constexpr std::uint16_t kMethod = 16;
  static constexpr FeatureLevel kSince = kLevel2;
  model::JobKey job;
  model::Dispatch dispatch;  // the leader sets its id
  bool by_management = false;
  std::string id_prefix = {};  // "web" makes "ID/dispatch-web-1700000000-0123abcd"
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Job", &DispatchJob::job);
    visit("Dispatch", &DispatchJob::dispatch);
    visit("ByManagement", &DispatchJob::by_management);
    visit("IDPrefix", &DispatchJob::id_prefix);
  }
};
struct SetJobStability {
  static constexpr const char* kName = "Job.Stable";
  static constexpr std::uint16_t kMethod = 17;
  static constexpr FeatureLevel kSince = kLevel2;
  model::JobStabilitySet version;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Version", &SetJobStability::version);
  }
};
struct TagJobVersion {
  static constexpr const char* kName = "Job.TagVersion";
  static constexpr std::uint16_t kMethod = 62;
  static constexpr FeatureLevel kSince = kLevel2;
  model::JobVersionTagged tag;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Tag", &TagJobVersion::tag);
  }
};
struct NoteScaling {
  static constexpr const char* kName = "Job.NoteScaling";
  static constexpr std::uint16_t kMethod = 63;
  static constexpr FeatureLevel kSince = kLevel2;
  model::JobScalingNoted note;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Note", &NoteScaling::note);
  }
};
struct EvaluateJob {
  static constexpr const char* kName = "Job.Evaluate";
  static constexpr std::uint16_t kMethod = 3;
  static constexpr FeatureLevel kSince = kLevel1;
  static constexpr auto kCaller = model::Caller::none;
  model::JobKey job;
  bool force_reschedule = false;  // replaces failed allocations at once, whatever the job's policy
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Job", &EvaluateJob::job);
    visit("ForceReschedule", &EvaluateJob::force_reschedule);
  }
};

}  // namespace core::server
