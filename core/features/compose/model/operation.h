// SPDX-License-Identifier: MPL-2.0
// One `up` or `down` of a project, as the servers store it. An operation skips the stages that have no work.
//
//   stopping ──> deleting ──> migrating ──> done
//      └────────────┴────────────┴────────> failed, cancelled, or superseded by the project's next operation
#pragma once

#include <array>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/model/log/event_jobs.h"
#include "core/model/record.h"

namespace core::model {

enum class ProjectVerb { up, down };
constexpr std::array<std::string_view, 2> words(ProjectVerb) { return {"up", "down"}; }

enum class ProjectStage { stopping, deleting, migrating, done, failed, cancelled, superseded };
constexpr std::array<std::string_view, 7> words(ProjectStage) {
  return {"stopping", "deleting", "migrating", "done", "failed", "cancelled", "superseded"};
}

// The work that follows the first write of an operation, in this order.
struct ProjectWork {
  std::vector<std::string> paused_schedules = {};  // ids of periodic jobs whose runs are stopped
  std::vector<std::string> removed_jobs = {};      // ids of jobs that are stopped and purged, with their runs
  bool stops_job = false;                          // the project's job is stopped, and all its containers end
  std::vector<std::string> ending_services = {};   // the first write has stopped or removed them
  std::vector<std::string> volumes = {};  // ids; they go to the trash once all of the above has ended
  bool purges_job = false;                // only if all volumes were deleted
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("PausedSchedules", &ProjectWork::paused_schedules);
    visit("RemovedJobs", &ProjectWork::removed_jobs);
    visit("StopsJob", &ProjectWork::stops_job);
    visit("EndingServices", &ProjectWork::ending_services);
    visit("Volumes", &ProjectWork::volumes);
    visit("PurgesJob", &ProjectWork::purges_job);
  }
  bool empty() const {
    return paused_schedules.empty() && removed_jobs.empty() && !stops_job && ending_services.empty() &&
           volumes.empty() && !purges_job;
  }
};

// By this an `up` that was begun earlier, and has had to wait, sees that it would undo a later one.
struct ProjectIntent {
  Timestamp asked = {};                  // when the command began, by the clock of its machine
  std::vector<std::string> groups = {};  // those that it deploys or removes
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Asked", &ProjectIntent::asked);
    visit("Groups", &ProjectIntent::groups);
  }
};

struct ProjectOperation {
  std::string id = {};
  ProjectVerb verb = ProjectVerb::up;
  std::string by = {};  // who has asked, for display; empty if that is not known
  ProjectStage stage = ProjectStage::stopping;
  Timestamp began = {}, changed = {};  // `changed`: when it reached this stage
  std::string error = {};
  // It deletes data or restarts services, so nothing else may change the project before `migrating`.
  bool exclusive = false;
  Index index = {};        // of its last write to the project's job, or of its beginning
  EvalId evaluation = {};  // of the version that it has registered
  bool finished = false;   // it has done all its work, and has registered its deferred jobs
  ProjectWork work = {};
  std::vector<std::string> deleting = {};                 // the volumes whose nodes were told to delete them
  std::map<std::string, std::string> volume_errors = {};  // by id
  ProjectIntent intent = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &ProjectOperation::id);
    visit("Verb", &ProjectOperation::verb);
    visit("By", &ProjectOperation::by);
    visit("Stage", &ProjectOperation::stage);
    visit("Began", &ProjectOperation::began);
    visit("Changed", &ProjectOperation::changed);
    visit("Error", &ProjectOperation::error);
    visit("Exclusive", &ProjectOperation::exclusive);
    visit("Index", &ProjectOperation::index);
    visit("EvalID", &ProjectOperation::evaluation);
    visit("Finished", &ProjectOperation::finished);
    visit("Work", &ProjectOperation::work);
    visit("Deleting", &ProjectOperation::deleting);
    visit("VolumeErrors", &ProjectOperation::volume_errors);
    visit("Intent", &ProjectOperation::intent);
  }
  bool active() const { return stage <= ProjectStage::migrating; }
  bool has_work() const { return stage < ProjectStage::migrating; }
  bool excludes_others() const { return exclusive && has_work(); }
};

// The record of a project. Ended operations stay for a while, so that their commands can read the outcome.
struct ProjectOperations {
  static constexpr RecordPlace kPlace{.prefix = "project-operations/"};
  std::string ns = {}, project = {};
  std::vector<ProjectOperation> operations = {};  // newest first; only the first can be active
  // The active operation registers these jobs once its volumes are deleted.
  std::vector<JobRegistered> deferred = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Namespace", &ProjectOperations::ns);
    visit("Name", &ProjectOperations::project);
    visit("Operations", &ProjectOperations::operations);
    visit("Deferred", &ProjectOperations::deferred);
  }
  JobKey job() const { return {ns, JobId{project}}; }
  const ProjectOperation* active() const {
    return !operations.empty() && operations.front().active() ? &operations.front() : nullptr;
  }
  // Adds the newest operation, which supersedes an active one.
  void begin(ProjectOperation next, WallTime now);
  // REQUIRES: active().
  void advance(ProjectStage stage, std::string error, WallTime now);
};

// The name below ProjectOperations::kPlace.
std::string operations_name(const JobKey& project);
Record to_record(const ProjectOperations& operations);

// The project's lock, as a waiting command sees it.
struct ProjectLock {
  std::string operation = {};              // the id of its holder
  bool exclusive = false;                  // else a migration holds it
  std::string reason = {};                 // who holds it, since when and for what
  std::string remedy = {};                 // for a holder that never ends
  std::vector<std::string> services = {};  // the migrations, and the services that they depend on
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ProcedureID", &ProjectLock::operation);
    visit("Exclusive", &ProjectLock::exclusive);
    visit("Reason", &ProjectLock::reason);
    visit("Remedy", &ProjectLock::remedy);
    visit("Services", &ProjectLock::services);
  }
};

// The answer of GET /v1/compose/:project/operations.
struct ProjectStatus {
  std::optional<ProjectLock> lock = {};
  std::vector<ProjectOperation> operations = {};
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Lock", &ProjectStatus::lock);
    visit("Operations", &ProjectStatus::operations);
  }
};

}  // namespace core::model
