// SPDX-License-Identifier: MPL-2.0
#include <algorithm>

#include "cli/call.h"
#include "cli/command.h"
#include "cli/commands.h"
#include "cli/common/attachments.h"
#include "cli/common/job_file.h"
#include "cli/common/web_page.h"
#include "cli/feature.h"
#include "cli/job/launch_text.h"
#include "cli/job/run_wait.h"
#include "core/base/limits.h"
#include "core/base/text/integer.h"
#include "core/model/alloc/deployment.h"

namespace cli {
namespace {

using core::Errc;
using core::Error;

core::Status begin_job_request(core::json::Writer& w, const ReadJob& file, const Call& call) {
  w.begin_object();
  w.key("Job");
  w.raw(core::model::job_to_api(file.job));
  return write_attachments(w, file, call.word(0));
}

core::Result<int> print_request(const ReadJob& file, const Call& call) {
  core::json::Writer w;
  TRY(begin_job_request(w, file, call));
  w.end_object();
  TRY(const auto body, core::json::parse(w.view(), {.bytes = w.view().size()}));
  if (body.root().find("Attachments").present)
    call.err("Warning: the output has the contents of attachments, which may be secret");
  return call.show_json(body.root());
}

core::Result<std::string> request_body(const ReadJob& file, const Call& call) {
  core::json::Writer w;
  TRY(begin_job_request(w, file, call));
  // Servers keep no longer text, and with it the request could be too long for them.
  if (file.submission.size() <= core::limits::kSubmissionBytesMax && !has_attached_text(file)) {
    w.key("Submission");
    core::encode(w, file.submission);
  }
  if (call.has("check-index")) {
    const auto text = call.text("check-index");
    const auto index = core::parse_integer<std::uint64_t>(text);
    if (!index) return Error{Errc::invalid, "Error parsing check-index value \"" + text + "\""};
    w.key("EnforceIndex");
    w.boolean(true);
    w.key("JobModifyIndex");
    w.uint64(*index);
  }
  if (call.has("preserve-counts")) {
    w.key("PreserveCounts");
    w.boolean(true);
  }
  if (call.has("preserve-resources")) {
    w.key("PreserveResources");
    w.boolean(true);
  }
  if (call.has("eval-priority")) {
    w.key("EvalPriority");
    w.int64(call.number("eval-priority", 0));
  }
  w.end_object();
  return w.take();
}

Error not_submitted(const Error& error) {
  const auto at = error.detail.find("Enforcing job modify index");
  if (at == std::string::npos) return core::within("Error submitting job", error);
  auto text = error.detail.substr(at);
  if (text.ends_with(')')) text.pop_back();
  return {error.code, text + "\nJob not updated"};
}

// Running an unchanged file again makes neither a version nor a deployment, so there is none to follow. A
// token that may submit the job but not read it learns nothing. With -detach the outcome of this request's
// own deployment does not count, however soon it is known.
core::Status check_not_failed(const Call& call, const core::model::Job& job, core::json::Value reply) {
  Registration version;
  std::vector<core::model::Deployment> deployments;
  Api::Parameters parameters;
  if (!job.ns.empty() && job.ns != "default") parameters.emplace_back("namespace", job.ns);
  const auto list = call.api.get("/v1/job/" + path_id(job.id.text) + "/deployments", parameters);
  if (!list.ok() || !decode_shown(reply, version).ok() || !decode_shown(list->body.root(), deployments).ok())
    return core::ok_status();
  for (const auto& deployment : deployments)
    if (deployment.job_spec_modify_index == version.version &&
        deployment.status == core::model::DeploymentStatus::failed &&
        (!call.has("detach") || deployment.create_index < version.request))
      return Error{Errc::rejected,
                   "Error running job: deployment " + core::quoted(call.id(deployment.id.text)) +
                       " of version " + std::to_string(deployment.job_version) + " has failed: " +
                       deployment.status_description + "\nChange the job, or stop it and run it again."};
  return core::ok_status();
}

core::Result<int> run_job(Call& call) {
  TRY(const auto file,
      read_job_argument(call, call.has("output") ? JobFilePurpose::check : JobFilePurpose::run,
                        call.old ? Style::v0_1_2 : Style::v1_1_0));
  const auto& job = file.job;
  if (call.has("output")) return print_request(file, call);
  auto checked = job;
  core::model::canonicalize(checked, "global");
  if (const auto errors = core::model::validate(checked); !errors.empty())
    return Error{Errc::invalid, "Error validating job: " + core::model::multi_error(errors)};
  if (call.has("wait") && (!checked.ends() || checked.starts_others() || call.has("detach")))
    return call.misused(
        "-wait needs a batch or sysbatch job that is neither periodic nor parameterized, and cannot be "
        "combined with -detach");
  TRY(const auto body, request_body(file, call));
  // The evaluation must be queried in the job's region. In a job, "global" (the default) means the region of
  // the agent.
  if (!job.region.empty() && job.region != "global") call.api.use_region(job.region);
  const auto reply = [&]() -> core::Result<Reply> {
    std::vector<std::shared_ptr<void>> uploads;
    for (const auto upload : feature_hooks(&Feature::before_register)) {
      TRY(auto kept, upload(call, file));
      uploads.push_back(std::move(kept));
    }
    return call.api.put("/v1/jobs", body);
  }();
  if (!reply.ok()) return not_submitted(reply.error());
  const auto warnings = warning_text(file, reply->body.root());
  if (!warnings.empty())
    call.has("wait") ? call.err("Job Warnings:\n" + warnings + "\n")
                     : call.out("Job Warnings:\n" + warnings + "\n");
  TRY(const auto eval, call.evaluation("Error submitting job", *reply));
  offer_page(call, job_page(job.id.text, job.ns));
  if (call.has("wait")) {
    TRY(const auto version, call.shown<Registration>("Error submitting job", reply->body.root()));
    return wait_for_batch(call, checked, version);
  }
  const bool follows = !call.has("detach") && !eval.empty();
  if (follows) {
    TRY(const int code, call.follow(eval));
    if (const auto registered = call.shown<Registration>("", reply->body.root()); registered.ok())
      for (const auto explain : feature_hooks(&Feature::after_deployment))
        explain(call, checked, registered->version);
    if (code != 0) return code;
  }
  if (!eval.empty()) TRY(check_not_failed(call, job, reply->body.root()));
  if (!follows) call.out("Job registration successful");
  KeyValues lines;
  for (const auto describe : feature_hooks(&Feature::describe_job)) describe(call, checked, lines);
  for (const auto& [key, value] : lines) call.out(key + ": " + value);
  if (follows) return 0;
  if (!eval.empty()) call.out("Evaluation ID: " + eval);
  if (checked.periodic && !checked.parameterized)
    call.out("Approximate next launch time: " + next_launch_text(checked, call.context.now()));
  return 0;
}

core::Result<int> stop_job(const Call& call, const std::string& typed) {
  constexpr auto kFailing = "Error deregistering job";
  TRY(const auto id, call.resolve(kFailing, kJobs, typed));
  if (id != typed && !call.has("yes"))
    if (const auto end = unless_confirmed(call.context, "Are you sure you want to stop job \"" + id + "\"?",
                                          "Cancelling job stop"))
      return *end;
  Api::Parameters parameters;
  if (call.has("purge")) parameters.emplace_back("purge", "true");
  if (call.has("no-shutdown-delay")) parameters.emplace_back("no_shutdown_delay", "true");
  if (call.has("eval-priority")) parameters.emplace_back("eval_priority", call.text("eval-priority"));
  auto reply = call.api.remove("/v1/job/" + path_id(id), parameters);
  if (!reply.ok()) return core::within(kFailing, std::move(reply).error());
  TRY(const auto eval, call.evaluation(kFailing, *reply));
  if (!eval.empty()) return call.follow(eval);
  call.out("Job stopped; the instances that it launched keep running");
  return 0;
}

// Goes on with the others if one cannot be stopped.
core::Result<int> stop_jobs(Call& call) {
  if (call.words.size() == 1) return stop_job(call, call.word(0));
  int worst = 0;
  for (const auto& typed : call.words) {
    const auto code = stop_job(call, typed);
    if (!code.ok()) call.err(code.error().detail);
    worst = std::max(worst, code.ok() ? *code : 1);
  }
  return worst;
}

}  // namespace

Commands job_run_commands() {
  constexpr std::string_view kNoPolicies = "this release has no Sentinel policies";
  return {
      {{"job run",
        "Registers a job and follows its placement",
        {"path"},
        with_file_flags(
            {flag("detach", "Return as soon as the job is registered."),
             option("check-index", "n", "Register only if the job's modify index is n (0: only if new)."),
             flag("wait", "For a batch job: print only its output, and end with the exit code of its task."),
             flag("output", "Print the job as JSON and register nothing."),
             flag("preserve-counts", "Keep the counts of a registered job's groups."),
             flag("preserve-resources", "Keep the resources of a registered job's tasks."),
             number("eval-priority", "The evaluation's priority; by default the job's."), kVerbose, kUi,
             unused("policy-override", "", kNoPolicies),
             unused("consul-token", "secret", "the agent's own token is used"),
             unused("consul-namespace", "name", "the agent's own token is used"),
             unused("vault-token", "secret", "the agent's own token is used"),
             unused("vault-namespace", "name", "the agent's own token is used")}),
        "Registers the job described in a file (HCL, JSON or Compose; \"-\" reads standard input), or a new "
        "version "
        "of it, "
        "and follows the "
        "evaluation that places it.\n\nExit code 0: all placed; 2: some could not be placed; 1: an error, or "
        "the version's deployment has failed.",
        {"run"}},
       run_job},
      {{"job stop",
        "Stops jobs",
        {"job..."},
        {flag("detach", "Print the evaluation's id and return."),
         flag("purge", "Delete the job instead of keeping it as stopped."),
         flag("yes", "Do not ask when the id was abbreviated."),
         flag("no-shutdown-delay", "Stop at once, without the shutdown delays of groups and tasks."),
         number("eval-priority", "The evaluation's priority; by default the job's."), kVerbose,
         unused("global", "", "a job runs in one region")},
        "Stops each job and follows the evaluation that stops its allocations.",
        {"stop"}},
       stop_jobs}};
}

}  // namespace cli
