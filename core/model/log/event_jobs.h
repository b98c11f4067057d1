// SPDX-License-Identifier: MPL-2.0
// Events about jobs and their versions; see event.h.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/base/feature_level.h"
#include "core/base/fields.h"
#include "core/model/access/variable.h"
#include "core/model/alloc/alloc.h"
#include "core/model/alloc/eval.h"
#include "core/model/job/derived/children.h"
#include "core/model/job/job.h"
#include "core/model/job/job_records.h"

namespace core::model {

struct JobRegistered {
  static constexpr std::uint16_t kType = 1;
  static constexpr FeatureLevel kSince = kLevel1;
  static constexpr const char* kName = "JobRegistered";
  Job job;
  std::vector<Evaluation> evals;  // none or one
  bool enforce_index = false;     // refuse unless the stored job's JobModifyIndex is job_modify_index
  Index job_modify_index;
  bool preserve_counts = false;
  bool preserve_resources = false;
  std::optional<JobSubmission> submission = {};
  std::optional<GroupScaling> scaling = {};  // why it is registered, if to change a count
  std::size_t versions_kept = 0;             // of the job, this one included; 0: the usual number
  bool stable = false;  // it repeats a stable version, so it is deployed without canaries
  std::map<std::string, SealedItems> attachments = {};  // new contents, by revision
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Job", &JobRegistered::job);
    visit("Evals", &JobRegistered::evals);
    visit("EnforceIndex", &JobRegistered::enforce_index);
    visit("JobModifyIndex", &JobRegistered::job_modify_index);
    visit("PreserveCounts", &JobRegistered::preserve_counts);
    visit("PreserveResources", &JobRegistered::preserve_resources, kLevel2);
    visit("Submission", &JobRegistered::submission);
    visit("Scaling", &JobRegistered::scaling, kLevel2);
    visit("VersionsKept", &JobRegistered::versions_kept);
    visit("Stable", &JobRegistered::stable, kLevel3);
    visit("Attachments", &JobRegistered::attachments, kLevel4, kOmittedIfUnused);
  }
};

struct JobDeregistered {
  static constexpr std::uint16_t kType = 2;
  static constexpr FeatureLevel kSince = kLevel1;
  static constexpr const char* kName = "JobDeregistered";
  JobKey job;
  bool purge = false;
  std::vector<Evaluation> evals;
  std::map<AllocId, DesiredTransition> allocs = {};  // how they are to stop, if not as usual
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Job", &JobDeregistered::job);
    visit("Purge", &JobDeregistered::purge);
    visit("Evals", &JobDeregistered::evals);
    visit("Allocs", &JobDeregistered::allocs, kLevel2);
  }
};

// A launch of a periodic job is due, or was forced. The child is made from the parent's version at the time
// that the event is applied. If the parent prohibits overlap and another child is not finished, the launch is
// skipped.
struct PeriodicLaunched {
  static constexpr std::uint16_t kType = 16;
  static constexpr FeatureLevel kSince = kLevel2;
  static constexpr const char* kName = "PeriodicLaunched";
  JobKey parent;
  WallTime launch;      // as scheduled
  bool forced = false;  // by a user: ignores the schedule and prohibit_overlap
  std::vector<Evaluation> evals;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Parent", &PeriodicLaunched::parent);
    visit("Launch", &PeriodicLaunched::launch);
    visit("Forced", &PeriodicLaunched::forced);
    visit("Evals", &PeriodicLaunched::evals);
  }
};

struct JobDispatched {
  static constexpr std::uint16_t kType = 17;
  static constexpr FeatureLevel kSince = kLevel2;
  static constexpr const char* kName = "JobDispatched";
  JobKey parent;
  Dispatch dispatch;
  std::vector<Evaluation> evals;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Parent", &JobDispatched::parent);
    visit("Dispatch", &JobDispatched::dispatch);
    visit("Evals", &JobDispatched::evals);
  }
};

// A user marks a version as stable, or not: a failed deployment reverts to the newest stable version.
struct JobStabilitySet {
  static constexpr std::uint16_t kType = 18;
  static constexpr FeatureLevel kSince = kLevel2;
  static constexpr const char* kName = "JobStabilitySet";
  JobKey job;
  std::uint64_t version = 0;
  bool stable = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Job", &JobStabilitySet::job);
    visit("Version", &JobStabilitySet::version);
    visit("Stable", &JobStabilitySet::stable);
  }
};

// A user gives a version of a job a name, or takes the name away.
struct JobVersionTagged {
  static constexpr std::uint16_t kType = 19;
  static constexpr FeatureLevel kSince = kLevel2;
  static constexpr const char* kName = "JobVersionTagged";
  JobKey job;
  std::string name, description;
  std::optional<std::uint64_t> version;  // unset: the newest
  bool removed = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Job", &JobVersionTagged::job);
    visit("Name", &JobVersionTagged::name);
    visit("Description", &JobVersionTagged::description);
    visit("Version", &JobVersionTagged::version);
    visit("Removed", &JobVersionTagged::removed);
  }
};

// A program that scales a job's groups says something about one, but changes nothing.
struct JobScalingNoted {
  static constexpr std::uint16_t kType = 20;
  static constexpr FeatureLevel kSince = kLevel2;
  static constexpr const char* kName = "JobScalingNoted";
  JobKey job;
  GroupScaling scaling;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Job", &JobScalingNoted::job);
    visit("Scaling", &JobScalingNoted::scaling);
  }
};

}  // namespace core::model
