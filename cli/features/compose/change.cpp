// SPDX-License-Identifier: MPL-2.0
#include "cli/features/compose/change.h"

#include <unistd.h>

#include <algorithm>
#include <array>

#include "cli/features/compose/project/uploads.h"
#include "cli/features/compose/schedules.h"
#include "cli/features/volumes/summary.h"
#include "core/base/limits/compose_operations.h"
#include "core/features/compose/model/request.h"

namespace cli::compose {
namespace {

using core::model::ProjectOperation;
using core::model::ProjectResponse;
using core::model::ProjectStage;
using project::poll_project;
using project::ProjectVolume;

// Most containers stop sooner, and the command then prints nothing about it.
constexpr core::Duration kQuietStop = std::chrono::seconds(3);

// `remove` deletes one volume. Returns the exit code.
int report_deletions(const Call& call, const std::vector<ProjectVolume>& volumes, bool dry,
                     const std::function<core::Status(const ProjectVolume&)>& remove) {
  int code = 0;
  bool any = false;
  for (const auto& volume : volumes) {
    if (!volume.why_kept.empty()) {
      call.say("==> Keeping volume " + volume.name + ": " + volume.why_kept +
               ". To delete it: nomad volume delete -type host " + volume.id);
      continue;
    }
    if (call.on_terminal())
      call.say((dry ? "==> Would move volume " : "==> Moving volume ") + volume.name + " to the trash");
    else
      call.say((dry ? "==> Would delete volume " : "==> Deleting volume ") + volume.name);
    if (const auto gone = dry ? core::ok_status() : remove(volume); !gone.ok()) {
      call.err("Error deleting volume " + volume.name + ": " + gone.error().detail);
      code = 1;
    } else {
      any = true;
    }
  }
  if (any && !dry && call.on_terminal()) call.say("==> " + trash_advice(call.api.name_space(), "NAME"));
  return code;
}

void print_job_warnings(const Call& call, const std::string& warnings) {
  if (!warnings.empty()) call.err(fitted("Job Warnings:\n" + warnings, call.context.columns));
}

// Carries out a change that the servers cannot take as a whole.
class SeparateRequests {
 public:
  SeparateRequests(const Call& call, const ProjectChange& change) : call_(call), change_(change) {}

  core::Result<AppliedChange> send() {
    const auto& work = change_.work;
    // A schedule that another user has just added must not be removed as stale.
    if (change_.jobs.empty() && !work.removed_jobs.empty())
      TRY(check_unchanged(change_.project, change_.base));
    for (const auto& version : change_.jobs) TRY(register_version(version));
    for (const auto& id : work.paused_schedules) TRY(stop_runs(call_, id));
    for (const auto& id : work.removed_jobs) TRY(remove_with_runs(call_, id));
    if (work.stops_job) TRY(stop_job(call_, change_.project));
    if (const auto& ending = work.ending_services; !ending.empty())
      TRY(await_end(call_, change_.project, {ending.begin(), ending.end()}));
    out_.code = delete_volumes(call_, change_.volumes, false);
    if (out_.code != 0) return out_;
    for (const auto& version : change_.deferred_jobs) TRY(register_version(version));
    if (work.purges_job) TRY(purge_job(call_, change_.project));
    return out_;
  }

 private:
  core::Status check_unchanged(const std::string& id, core::Index expected) const {
    const auto now = registered_job(call_, id);
    if (!now.ok() || (*now ? (*now)->job_modify_index : core::Index()) == expected) return core::ok_status();
    return core::Error{core::Errc::in_use, "the project has changed meanwhile"};
  }

  core::Status register_version(const JobVersion& version) {
    const auto& id = version.file.job.id.text;
    auto& index = indexes_.try_emplace(id, version.replaces).first->second;
    const auto reply = submit(call_, version.file, index);
    if (!reply.ok()) TRY(check_unchanged(id, index));
    if (!reply.ok()) return reply.error();
    ProjectResponse answer;
    TRY(core::decode(reply->body.root(), answer));
    index = answer.job_modify_index;
    if (id != change_.project) return core::ok_status();
    if (change_.verb == core::model::ProjectVerb::up) print_job_warnings(call_, answer.warnings);
    out_.evaluation = answer.evaluation.text;
    out_.version = index;
    return core::ok_status();
  }

  const Call& call_;
  const ProjectChange& change_;
  std::map<std::string, core::Index> indexes_;  // of the versions that it has registered
  AppliedChange out_;
};

std::string user_and_host(const Call& call) {
  std::array<char, 256> host{};
  ::gethostname(host.data(), host.size() - 1);
  auto user = call.context.env("USER");
  if (user.empty()) user = call.context.env("LOGNAME");
  return (user.empty() ? "" : user + "@") + host.data();
}

core::Result<std::vector<core::json::Raw>> upload_versions(const std::vector<JobVersion>& versions,
                                                           project::Uploads& uploads) {
  std::vector<core::json::Raw> bodies;
  for (const auto& version : versions) {
    TRY(uploads.send(version.file.attached));
    bodies.push_back({project::registration_body(version.file, version.replaces)});
  }
  return bodies;
}

// Returns nothing if the servers cannot take the change as a whole.
core::Result<std::optional<ProjectResponse>> hand_over(const Call& call, const ProjectChange& change,
                                                       project::Uploads& uploads) {
  using Response = std::optional<ProjectResponse>;
  core::model::ProjectRequest request{.by = user_and_host(call),
                                      .job_modify_index = change.base,
                                      .variables = change.variables,
                                      .work = change.work,
                                      .intent = change.intent};
  TRY(request.jobs, upload_versions(change.jobs, uploads));
  TRY(request.deferred_jobs, upload_versions(change.deferred_jobs, uploads));
  auto body = core::to_json(request);
  if (body.size() > core::limits::kHttpBodyBytesMax ||
      request.jobs.size() + request.deferred_jobs.size() > core::limits::kOperationJobsMax)
    return Response();
  const auto* failing =
      change.verb == core::model::ProjectVerb::up ? "Error submitting job" : "Error stopping job";
  auto reply = call.api.change(
      "/v1/compose/" + path_id(change.project) + "/" + std::string(core::to_word(change.verb)),
      std::move(body), {});
  if (!reply.ok() && reply.error().code == core::Errc::denied) return Response();
  if (!reply.ok()) return core::within(failing, std::move(reply).error());
  if (reply->conflict) {
    using Conflict = std::map<std::string, std::string>;
    TRY(auto conflict, call.shown<Conflict>(failing, reply->body.root()));
    return core::Error{core::Errc::in_use, conflict["Error"]};
  }
  ProjectResponse response;
  TRY(core::decode(reply->body.root(), response));
  return Response(std::move(response));
}

core::Result<ProjectOperation> await_work(const Call& call, const std::string& project, const std::string& id,
                                          Deadline deadline) {
  ProjectOperation last;
  const auto began = call.context.now();
  std::optional<ProjectStage> said;
  TRY(poll_project(call, project, [&](const core::model::ProjectStatus& status) -> core::Result<bool> {
    const auto found = std::ranges::find(status.operations, id, &ProjectOperation::id);
    if (found == status.operations.end())
      return core::Error{core::Errc::conflict,
                         "The servers no longer know the procedure; see 'nomad history'"};
    last = *found;
    if (!last.has_work()) return true;
    const auto now = call.context.now();
    if (now - began > kQuietStop && std::exchange(said, last.stage) != last.stage)
      call.say(std::string("==> Waiting for ") +
               (last.stage == ProjectStage::stopping ? "the containers to stop" : "the volumes' nodes") +
               ". The servers go on if this command is interrupted");
    if (deadline && now > *deadline)
      return core::Error{core::Errc::timeout,
                         "The old containers have not gone after -wait-timeout. The servers go on; see "
                         "'nomad procedure list'"};
    return false;
  }));
  return last;
}

// Whether the operation has ended before it did what the command has asked for. Volumes that were not
// deleted are reported one by one, and an update goes on without the removal of its old schedules.
bool was_cut_short(const ProjectOperation& operation, const ProjectChange& change) {
  if (operation.finished || (operation.stage == ProjectStage::failed && !operation.volume_errors.empty()))
    return false;
  return change.verb == core::model::ProjectVerb::down || !change.deferred_jobs.empty();
}

}  // namespace

core::Status ProjectChange::add_version(const core::compose::Progress& now, const Names& services,
                                        core::model::Job next) {
  TRY(hold_dependents(now, next));
  keep_ended(now, services, next);
  jobs.push_back({{}, now.job.job_modify_index});
  jobs.back().file.job = std::move(next);
  return core::ok_status();
}

core::Result<AppliedChange> apply_change(const Call& call, ProjectChange change, Deadline deadline) {
  for (const auto& volume : change.volumes)
    if (volume.why_kept.empty()) change.work.volumes.push_back(volume.id);
  const bool has_work = !change.work.empty() || !change.deferred_jobs.empty();
  if (!has_work && change.jobs.empty()) return AppliedChange{delete_volumes(call, change.volumes, false)};
  // The temporary names keep the uploads until the deferred jobs refer to them.
  project::Uploads uploads(call);
  TRY(const auto response, hand_over(call, change, uploads));
  if (!response) return SeparateRequests(call, change).send();
  if (change.verb == core::model::ProjectVerb::up) print_job_warnings(call, response->warnings);
  AppliedChange out{.evaluation = response->evaluation.text,
                    .version = response->job_modify_index,
                    .stored_variables = response->skipped_variables.empty()};
  ProjectOperation operation;
  if (has_work) {
    TRY(operation, await_work(call, change.project, response->operation, deadline));
    if (was_cut_short(operation, change))
      return core::Error{core::Errc::conflict,
                         "The procedure has ended early: " + std::string(core::to_word(operation.stage)) +
                             (operation.error.empty() ? "" : ": " + operation.error)};
  }
  out.code = report_deletions(call, change.volumes, false, [&](const ProjectVolume& volume) -> core::Status {
    const auto failed = operation.volume_errors.find(volume.id);
    if (failed == operation.volume_errors.end()) return core::ok_status();
    return core::Error{core::Errc::rejected, failed->second};
  });
  if (operation.finished && !change.deferred_jobs.empty())
    out.evaluation = operation.evaluation.text, out.version = operation.index;
  return out;
}

int delete_volumes(const Call& call, const std::vector<ProjectVolume>& volumes, bool dry) {
  return report_deletions(call, volumes, dry, [&](const ProjectVolume& volume) -> core::Status {
    TRY(call.api.remove("/v1/volume/host/" + path_id(volume.id)));
    return core::ok_status();
  });
}

}  // namespace cli::compose
