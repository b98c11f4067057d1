// SPDX-License-Identifier: MPL-2.0
// `git logs` and `git deploy`.
#include "core/features/git/runs.h"
#include "cli/commands.h"
#include "cli/common/log_stream.h"
#include "cli/common/progress.h"
#include "cli/features/git/requests.h"
#include "cli/text/plain_text.h"
#include "core/features/git/jobs.h"
#include "core/features/git/model/names.h"

namespace cli::git {
namespace {

using core::git::Outcome;

constexpr core::Duration kRunLooksApart = std::chrono::milliseconds(500);

core::Result<core::git::Target> target_of(const Call& call, const core::git::SourceReport& report,
                                          const std::string& branch) {
  if (const auto* target = report.source.target(branch)) return *target;
  const auto listed = std::ranges::find(report.branches.rbegin(), report.branches.rend(), branch,
                                        &core::git::BranchStatus::branch);
  return core::Error{core::Errc::not_found,
                     "The branch " + plain_word(core::quoted(branch)) + " has no preview" +
                         (listed == report.branches.rend() ? "" : ": " + listed->state) +
                         ". See: nomad git status " + call.word(0)};
}

// The version of the job that carries out the newest run. Errc::not_found if there is none.
core::Result<core::model::Job> job_of_run(const Api& api, const std::string& source,
                                          const core::git::Target& target) {
  TRY(const auto reply, api.get("/v1/job/" + path_id(core::git::run_job_id(source, target)) + "/versions"));
  std::vector<core::model::Job> versions;
  TRY(core::decode(reply.body.root().find("Versions").value, versions));
  // Stopping the job makes a further version, which is newer than the run's allocations.
  const auto started = std::ranges::find(versions, false, &core::model::Job::stop);
  if (started == versions.end()) return core::Error{core::Errc::not_found, "the run has not started"};
  auto& job = *started;
  const auto order = core::git::decode_order(core::git::order_in(job));
  const auto& run = target.runs.front();
  if (order.ok() && order->run == run.number && order->attempt == run.attempt) return std::move(job);
  return core::Error{core::Errc::not_found, "the run has not started"};
}

core::Status print_run_log(const Call& call, const Api& api, const core::model::Job& job, bool follows) {
  Api::Parameters parameters{{"from_index", to_string(job.job_modify_index)}};
  if (follows) parameters.emplace_back("follow", "true");
  return stream_job_logs(api, job.id.text, std::move(parameters), [&](const core::logs::Line& line) {
    if (line.event.empty() && !line.alloc.empty()) call.out(plain_lines(line.text));
    if (line.event == core::logs::kNoAnswer)
      call.err("Warning: the node of the run does not answer: " + plain_word(line.text));
    return !follows || (line.event != core::logs::kEnded && line.event != core::logs::kNoAnswer);
  });
}

Api api_of_runs(const Call& call) {
  auto api = call.api;
  api.use_namespace(core::git::kNamespace);
  return api;
}

// Prints the log of the first run after `before` as it comes, also that of further attempts.
core::Result<int> follow_run(const Call& call, const std::string& branch, std::uint64_t before) {
  const auto name = call.word(0);
  const auto api = api_of_runs(call);
  core::Index printed;
  core::git::Run run;
  TRY(poll_eagerly(kRunLooksApart, [&]() -> core::Result<bool> {
    TRY(const auto report, exact_report(call.api, name));
    const auto* target = report.source.target(branch);
    const auto waits = [&](const core::git::BranchStatus& one) {
      return one.branch == branch && one.job.empty();
    };
    const auto lacks_node = [&](const core::git::BranchStatus& one) {
      return one.branch == branch && one.unplaced;
    };
    if (target == nullptr &&
        (report.source.head(branch) == nullptr || std::ranges::any_of(report.branches, waits)))
      return target_of(call, report, branch).error();
    if (!report.can_build &&
        (target == nullptr || !target->is_running() || std::ranges::any_of(report.branches, lacks_node))) {
      print_source_warnings(call, report);
      return core::Error{core::Errc::unavailable, "The run waits for a node that builds."};
    }
    if (target != nullptr && target->again && !report.source.surveyed && !report.source.error.empty()) {
      print_source_warnings(call, report);
      return core::Error{core::Errc::unavailable, "The run waits until the repository can be read."};
    }
    if (target == nullptr || target->runs.empty() || target->runs.front().number <= before) return false;
    run = target->runs.front();
    if (std::ranges::any_of(report.branches, lacks_node)) return false;
    if (const auto job = job_of_run(api, name, *target); job.ok() && job->job_modify_index != printed) {
      printed = job->job_modify_index;
      if (const auto shown = print_run_log(call, api, *job, target->is_running()); !shown.ok())
        call.err("Warning: cannot read the log: " + shown.error().detail);
    }
    return run.outcome != Outcome::running && !core::git::retry_time(*target);
  }));
  call.out("==> " + plain_word(describe(run.commit)) + ": " + std::string(core::to_word(run.outcome)));
  return run.outcome == Outcome::deployed ? 0 : 1;
}

core::Result<int> show_run_log(Call& call) {
  TRY(const auto report, exact_report(call.api, call.word(0)));
  const auto branch = chosen_branch(call, report.source);
  TRY(const auto target, target_of(call, report, branch));
  if (call.has("f") && (target.runs.empty() || target.is_running() || core::git::retry_time(target))) {
    print_source_warnings(call, report);
    return follow_run(call, branch, target.runs.empty() ? 0 : target.runs.front().number - 1);
  }
  if (target.runs.empty()) {
    print_source_warnings(call, report);
    return core::Error{core::Errc::not_found, "No commit of that branch has been built yet."};
  }
  const auto api = api_of_runs(call);
  const auto job = job_of_run(api, call.word(0), target);
  if (!job.ok() && job.error().code != core::Errc::not_found)
    return core::within("Error reading the log", job.error());
  if (job.ok()) TRY(print_run_log(call, api, *job, false));
  if (!job.ok() && !target.is_running())
    call.err("Warning: the run's job was collected, and its log with it.");
  const auto& run = target.runs.front();
  call.out("==> " + plain_word(describe(run.commit)) + ": " + std::string(core::to_word(run.outcome)));
  return call.has("f") && run.outcome != Outcome::deployed ? 1 : 0;
}

core::Result<int> deploy_again(Call& call) {
  TRY(const auto report, exact_report(call.api, call.word(0)));
  const auto branch = chosen_branch(call, report.source);
  Api::Parameters parameters{{"branch", branch}};
  if (call.has("confirm")) parameters.emplace_back("confirm", call.text("confirm"));
  TRY(call.put("Error asking for a run", repository_path(call.word(0)) + "/deploy", "", parameters));
  if (call.has("detach"))
    return call.say("The newest commit of " + plain_word(branch) + " will be deployed."), 0;
  const auto* target = report.source.target(branch);
  return follow_run(call, branch,
                    target == nullptr || target->runs.empty() ? 0 : target->runs.front().number);
}

}  // namespace

Commands run_commands() {
  return {
      {{.name = "git logs",
        .synopsis = "Prints the log of a branch's newest build and deployment",
        .words = {"name"},
        .flags = {kBranchOption, flag("f", "Follow a run to its end, and exit with 1 if it fails.")},
        .flags_may_follow = true},
       show_run_log},
      {{.name = "git deploy",
        .synopsis = "Deploys the newest commit of a branch again",
        .words = {"name"},
        .flags = {kBranchOption,
                  option("confirm", "commit", "Let this commit make the changes for which it was refused."),
                  flag("detach", "Do not wait for the run.")},
        .about = "Also if it has failed or was reverted, and if its preview has expired. Exits with 1 if "
                 "the run fails.",
        .flags_may_follow = true},
       deploy_again}};
}

}  // namespace cli::git
