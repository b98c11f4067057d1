// SPDX-License-Identifier: MPL-2.0
// Imports jobs, which arrive stopped, and starts those that the operator names.
#include <algorithm>

#include "cli/import/importer.h"
#include "core/base/text/integer.h"
#include "core/model/job/connect/connect.h"
#include "core/model/job/job.h"

namespace cli::takeover {
namespace {

// Removes the members that servers set, and the region, which need not be the target's.
Object submitted_form(Object job) {
  for (const auto* member :
       {"Region", "Stop", "Status", "StatusDescription", "Stable", "Version", "VersionTag", "SubmitTime",
        "CreateIndex", "ModifyIndex", "JobModifyIndex", "NomadTokenID"})
    job.erase(member);
  return job;
}

core::Result<core::model::Job> decoded_job(const Object& job) {
  TRY(const auto document, core::json::parse(submitted_form(job).json(), {.bytes = 64 * core::limits::kMiB}));
  return core::model::job_from_api(document.root());
}

// Otherwise the first submission of the job's file would replace its allocations.
Object without_generated_exposure(Object job) {
  auto decoded = decoded_job(job);
  if (!decoded.ok()) return job;
  bool changed = false;
  for (auto& group : decoded->groups) changed |= core::model::remove_generated_exposure(group);
  if (changed) job.set("TaskGroups", core::to_json(decoded->groups));
  return job;
}

core::Result<core::model::Job> canonical_job(const Object& job) {
  TRY(auto out, decoded_job(job));
  core::model::canonicalize(out, "global");
  return out;
}

bool same_job(const Object& a, const Object& b) {
  const auto one = canonical_job(a), other = canonical_job(b);
  return one.ok() && other.ok() && core::model::same_spec(*one, *other);
}

class JobImport {
 public:
  JobImport(Importer& importer, Object source, bool starts, bool overlap)
      : importer_(importer),
        source_(without_generated_exposure(std::move(source))),
        starts_(starts),
        overlap_(overlap) {}

  core::Status run() {
    if (has_finished())
      return record(starts_ ? Outcome::refused : Outcome::left_out, "it is a batch job that has finished");
    TRY(const auto present, importer_.find_in_target(path(), where()));
    // Stopping makes a version, so only a job that has never run here is stopped at version 0.
    if (present && (present->text("Stop") != "true" || (present->text("Version") != "0" && !starts_)))
      return record(same_job(source_, *present) ? Outcome::same : Outcome::left_out,
                    "it has been started in the target");
    TRY(const auto obstacle, starts_ && !overlap_ ? still_runs() : std::string());
    if (!obstacle.empty()) return record(Outcome::refused, obstacle);
    if (present && !starts_ && same_job(source_, *present)) return record(Outcome::same, "");
    return write(present);
  }

 private:
  std::string path() const { return "/v1/job/" + path_id(source_.text("ID")); }
  std::string name() const { return source_.text("Namespace") + "/" + source_.text("ID"); }
  Api::Parameters where() const { return {{"namespace", source_.text("Namespace")}}; }
  bool starts_others() const {
    return !source_.text("Periodic").empty() || !source_.text("ParameterizedJob").empty();
  }
  bool has_finished() const {
    return source_.text("Type").ends_with("batch") && source_.text("Status") == "dead" && !starts_others();
  }
  core::Status record(Outcome outcome, std::string note) {
    importer_.note({"job", name(), outcome, std::move(note)});
    return core::ok_status();
  }

  // Empty if no allocation of the job runs in the source, and none can start there.
  core::Result<std::string> still_runs() const {
    if (source_.text("Stop") != "true")
      return std::string("it is not stopped in the source: stop it there, or add -overlap");
    TRY(const auto allocs, importer_.list_in_source(path() + "/allocations", where()));
    for (const auto& alloc : allocs)
      if (const auto status = alloc.text("ClientStatus"); status != "complete" && status != "failed")
        return "its allocation " + alloc.text("ID").substr(0, kShortId) + " is " + status +
               " in the source: wait, or add -overlap";
    if (!starts_others()) return std::string();
    TRY(const auto jobs,
        importer_.list_in_source("/v1/jobs", {where().front(), {"prefix", source_.text("ID") + "/"}}));
    for (const auto& child : jobs)
      if (child.text("ParentID") == source_.text("ID") && child.text("Status") != "dead")
        return child.text("ID") + " still runs in the source: wait, or add -overlap";
    return std::string();
  }

  // Stopping a job makes a version without a text; the one before has it.
  core::Result<std::optional<Object>> submission() const {
    if (!importer_.source_has({1, 6})) return std::optional<Object>();
    auto version = core::parse_integer<std::uint64_t>(source_.text("Version")).value_or(0);
    TRY(auto text, importer_.find_in_source(path() + "/submission",
                                            {where().front(), {"version", std::to_string(version)}}));
    if (text || version == 0 || source_.text("Stop") != "true") return text;
    return importer_.find_in_source(path() + "/submission",
                                    {where().front(), {"version", std::to_string(version - 1)}});
  }

  core::Status write(const std::optional<Object>& present) {
    Object body;
    body.set("Job", submitted_form(source_).json());
    const auto checked = importer_.target().put("/v1/validate/job", body.json(), where());
    if (!checked.ok())
      return checked.error().code == core::Errc::unavailable
                 ? checked.error()
                 : record(Outcome::refused, checked.error().detail);
    const Object verdict(checked->body.root());
    if (!verdict.text("Error").empty()) return record(Outcome::refused, verdict.text("Error"));
    TRY(const auto text, submission());
    if (text) body.set("Submission", text->only("Source Format VariableFlags Variables").json());
    if (!starts_) body.set("Stopped", "true");
    if (present && !starts_ && !importer_.dry())
      TRY(importer_.target().remove(path(), {where().front(), {"purge", "true"}}));
    std::string note = starts_ ? "started" : "stopped";
    if (!text) note += "; without source text";
    if (!verdict.text("Warnings").empty()) note += "; " + verdict.text("Warnings");
    return importer_.import_object({"job",
                                    name(),
                                    body,
                                    present ? std::optional(Object()) : std::nullopt,
                                    "/v1/jobs",
                                    where(),
                                    {},
                                    note});
  }

  Importer& importer_;
  Object source_;
  bool starts_, overlap_;
};

}  // namespace

core::Status import_jobs(Importer& importer, const JobChoice& choice) {
  auto unknown = choice.start;
  TRY(const auto all, importer.list_in_source("/v1/jobs", {importer.all_namespaces()}));
  for (const auto& stub : all) {
    if (!stub.text("ParentID").empty()) continue;  // a run of a periodic or parameterized job
    const auto ns = stub.text("Namespace").empty() ? "default" : stub.text("Namespace");  // old lists lack it
    const bool starts = ns == choice.ns && std::erase(unknown, stub.text("ID")) != 0;
    TRY(auto job, importer.find_in_source("/v1/job/" + path_id(stub.text("ID")), {{"namespace", ns}}));
    if (job) TRY(JobImport(importer, std::move(*job), starts, choice.overlap).run());
  }
  for (const auto& id : unknown)
    importer.note(
        {"job", choice.ns + "/" + id, Outcome::refused,
         "the source has no such job; `nomad job start` starts a job that is already in the target"});
  return core::ok_status();
}

}  // namespace cli::takeover
