// SPDX-License-Identifier: MPL-2.0
// `job history` (the versions of a job) and `job eval` (a new evaluation).
#include "cli/call.h"
#include "cli/command.h"
#include "cli/commands.h"
#include "cli/job/plan_text.h"
#include "core/api/diff.h"
#include "core/model/job/job.h"

namespace cli {
namespace {

using core::model::Job;

constexpr auto kNoVersions = "Error retrieving job versions";

core::Result<int> show_version(const Call& call, core::json::Value value,
                               const std::optional<core::json::Value>& diff) {
  TRY(const auto job, call.shown<Job>(kNoVersions, value));
  std::vector<std::pair<std::string, std::string>> lines{{"Version", std::to_string(job.version)},
                                                         {"Stable", job.stable ? "true" : "false"},
                                                         {"Submit Date", absolute_time(job.submit_time)}};
  if (job.ui && !job.ui->description.empty() && call.on_terminal())
    lines.emplace_back("Description", job.ui->description);
  if (job.version_tag) {
    lines.emplace_back("Tag Name", job.version_tag->name);
    if (!job.version_tag->description.empty())
      lines.emplace_back("Tag Description", job.version_tag->description);
  }
  call.out(call.key_values(lines));
  if (diff) {
    const auto changes = diff_text(*diff, false);
    if (!changes.ok()) return core::within(kNoVersions, changes.error());
    call.out("Diff        =");
    print_coloured(call, *changes);
  }
  if (!call.has("full")) return 0;
  call.out("Full        = JSON Job:");
  return call.show_json(value);
}

core::Result<int> history(Call& call) {
  if (call.as_data() && call.has("full"))
    return core::Error{core::Errc::invalid, "-json and -full are mutually exclusive"};
  TRY(const auto id, call.resolve(kNoVersions, kJobs));
  Api::Parameters parameters;
  for (const auto& [flag, name] :
       {std::pair("diff-tag", "diff_tag"), std::pair("diff-version", "diff_version")})
    if (call.has(flag)) parameters.emplace_back(name, call.text(flag));
  if (call.has("p") || !parameters.empty()) parameters.emplace_back("diffs", "true");
  TRY(const auto reply, call.get(kNoVersions, "/v1/job/" + path_id(id) + "/versions", parameters));
  const auto versions = reply.body.root().find("Versions").value;
  const auto diffs = reply.body.root().find("Diffs").value;
  const auto wanted = call.text("version");
  if (call.as_data() && wanted.empty()) return call.show_data(versions);
  bool any = false;
  for (std::size_t i = 0; i < versions.size(); ++i) {
    const auto version = versions.element(i).find("Version");
    if (!wanted.empty() && (!version.present || version.value.text() != wanted)) continue;
    if (any) call.out("");
    any = true;
    const bool compared = diffs.kind() == core::json::Kind::array && i < diffs.size();
    TRY(call.as_data() ? call.show_data(versions.element(i))
                       : show_version(call, versions.element(i),
                                      compared ? std::optional(diffs.element(i)) : std::nullopt));
  }
  if (!any) return core::Error{core::Errc::not_found, "version " + wanted + " of the job is not known"};
  return 0;
}

core::Result<int> evaluate(Call& call) {
  constexpr auto kFailing = "Error evaluating job";
  TRY(const auto id, call.resolve(kFailing, kJobs));
  TRY(const auto reply,
      call.put(kFailing, "/v1/job/" + path_id(id) + "/evaluate",
               call.has("force-reschedule") ? R"({"EvalOptions":{"ForceReschedule":true}})" : ""));
  TRY(const auto eval, call.evaluation(kFailing, reply));
  if (!call.has("detach")) return call.follow(eval);
  call.out("Created eval ID: \"" + call.id(eval) + "\" ");
  return 0;
}

}  // namespace

Commands job_history_commands() {
  return {
      {{"job eval",
        "Evaluates a job again",
        {"job"},
        {flag("force-reschedule",
              "Replace failed allocations now, regardless of the job's reschedule policy."),
         flag("detach", "Print the evaluation's id and return."), kVerbose},
        "Evaluates a job again and follows the evaluation."},
       evaluate},
      {{"job history",
        "Shows the versions of a job",
        {"job"},
        {flag("p", "Show what each version changed."),
         option("diff-version", "n", "Show what each version changed compared to this version."),
         option("diff-tag", "name", "Show what each version changed compared to the version with this tag."),
         flag("full", "Print each version whole, as JSON."),
         option("version", "n", "Show only this version."), kJson, kTemplate},
        "Shows the retained versions of a job, newest first."},
       history}};
}

}  // namespace cli
