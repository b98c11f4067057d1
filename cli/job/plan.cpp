// SPDX-License-Identifier: MPL-2.0
// `job plan`: shows what running a job file would change.
#include <array>

#include "cli/call.h"
#include "cli/command.h"
#include "cli/commands.h"
#include "cli/common/attachments.h"
#include "cli/common/job_file.h"
#include "cli/common/monitor.h"
#include "cli/common/waiting_text.h"
#include "cli/job/launch_text.h"
#include "cli/job/plan_text.h"
#include "core/model/alloc/eval.h"

namespace cli {
namespace {

constexpr int kChanges = 1, kFailed = 255;
constexpr std::string_view kPlanning = "Error during plan";

struct PreemptedAlloc {
  std::string id, job, type, ns, group;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &PreemptedAlloc::id);
    visit("JobID", &PreemptedAlloc::job);
    visit("JobType", &PreemptedAlloc::type);
    visit("Namespace", &PreemptedAlloc::ns);
    visit("TaskGroup", &PreemptedAlloc::group);
  }
};

struct Annotations {
  std::map<std::string, core::model::DesiredUpdates> groups;
  std::vector<PreemptedAlloc> preempted;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("DesiredTGUpdates", &Annotations::groups);
    visit("PreemptedAllocs", &Annotations::preempted);
  }
};

struct Plan {
  Annotations annotations;
  std::map<std::string, core::model::AllocMetric> failed;
  std::map<std::string, std::vector<std::string>> remedies;
  Waiting waits_for;
  std::optional<core::model::JobDiff> diff;
  std::vector<core::model::Evaluation> evals;
  core::Index job_modify_index;
  core::Timestamp next_launch;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Annotations", &Plan::annotations);
    visit("FailedTGAllocs", &Plan::failed);
    visit("Remedies", &Plan::remedies);
    visit("WaitsFor", &Plan::waits_for);
    visit("Diff", &Plan::diff);
    visit("CreatedEvals", &Plan::evals);
    visit("JobModifyIndex", &Plan::job_modify_index);
    visit("NextPeriodicLaunch", &Plan::next_launch);
  }
  // Whether running the file would. What an unchanged job lacks comes anyway.
  bool changes() const {
    if (diff && diff->type == core::model::DiffType::none) return false;
    for (const auto& [group, updates] : annotations.groups)
      if (updates.place + updates.stop + updates.migrate + updates.destructive + updates.canary > 0)
        return true;
    return false;
  }
};

// Why a group finds no place, and what would help.
std::string failure_text(const Plan& plan, const std::string& group, const core::model::AllocMetric& metric) {
  const auto count = metric.coalesced_failures + 1;
  auto out = "  Task Group \"" + group + "\" (failed to place " + std::to_string(count) +
             (count == 1 ? " allocation" : " allocations") + "):";
  for (const auto& line : metric_lines(metric, "    ")) out += "\n" + line;
  if (const auto remedies = plan.remedies.find(group); remedies != plan.remedies.end())
    for (const auto& remedy : remedies->second) out += "\n    Would help: " + remedy;
  return out;
}

void show_placement(const Call& call, const Plan& plan, const core::model::Job& job,
                    std::optional<core::WallTime> at) {
  ColouredText out;
  const auto line = [&](std::string text, Colour colour) { out.add(std::move(text), colour).add("\n"); };
  line("Scheduler dry-run:", Colour::bold);
  for (const auto& waits : waiting_lines(call.api, job.ns, plan.waits_for))
    line("- " + waits, Colour::yellow);
  if (plan.failed.empty())
    line(plan.waits_for.empty() ? "- All tasks successfully allocated." : "- Nothing else is missing.",
         Colour::bold_green);
  else
    line(job.everywhere() ? "- WARNING: Failed to place allocations on all nodes."
                          : "- WARNING: Failed to place all allocations.",
         Colour::bold_yellow);
  for (const auto& [group, metric] : plan.failed) line(failure_text(plan, group, metric), Colour::yellow);
  for (const auto& eval : plan.evals)
    if (eval.triggered_by == core::model::trigger::kRollingUpdate)
      line("- Rolling update, next evaluation will be in " + core::format_duration(eval.wait) + ".",
           Colour::green);
  const auto now = call.context.now();
  if (plan.next_launch.at.set())
    line("- If submitted now, next periodic launch would be at " + absolute_time(plan.next_launch.at) + " (" +
             relative_time(plan.next_launch.at, now) + ").",
         Colour::green);
  if (job.periodic && !job.parameterized)
    line("- Next launches" + (at ? " after " + core::format_rfc3339(*at) : "") + ": " +
             next_launches_text(job, at.value_or(now)) + ".",
         Colour::green);
  print_coloured(call, out.add("\n"));
}

// Each allocation that would be stopped; if there are many, their number by job.
void show_preempted(const Call& call, const std::vector<PreemptedAlloc>& all) {
  constexpr std::size_t kListed = 10;
  if (all.empty()) return;
  std::vector<Row> rows;
  if (all.size() < kListed) {
    rows.push_back({"Alloc ID", "Job ID", "Task Group"});
    for (const auto& alloc : all) rows.push_back({alloc.id, alloc.job, alloc.group});
  } else {
    std::map<std::array<std::string, 3>, std::size_t> jobs;
    for (const auto& alloc : all) ++jobs[{alloc.job, alloc.ns, alloc.type}];
    rows.push_back({"Job ID", "Namespace", "Job Type", "Preemptions"});
    for (const auto& [job, count] : jobs) rows.push_back({job[0], job[1], job[2], std::to_string(count)});
  }
  print_coloured(call, ColouredText()
                           .add("Preemptions:", Colour::bold_yellow)
                           .add("\n\n" + call.table(std::move(rows)) + "\n\n"));
}

// The warnings, and how to submit exactly what was planned.
void show_submission(const Call& call, const Plan& plan, const std::string& warnings) {
  ColouredText out;
  if (!warnings.empty()) out.add("Job Warnings:\n" + warnings, Colour::bold_yellow).add("\n\n");
  const auto index = std::to_string(plan.job_modify_index.value);
  out.add("Job Modify Index: " + index, Colour::bold);
  out.add("\nTo submit the job with version verification run:\n\nnomad job run -check-index " + index + " " +
          call.word(0) +
          "\n\nWith that flag the job is run only if it has not been changed since: otherwise\n"
          "this plan may no longer be what happens.\n");
  print_coloured(call, out);
}

bool plans_as_data(const Call& call) { return call.has("json-output") || call.has("t"); }

// The time of -at, if it is given.
core::Result<std::optional<core::WallTime>> launches_from(const Call& call, const core::model::Job& job) {
  if (!call.has("at")) return std::optional<core::WallTime>();
  if (plans_as_data(call)) return call.misused("-at cannot be used with -json-output or -t");
  if (!job.periodic || job.parameterized)
    return call.misused("-at can be used only with jobs that are periodic and not parameterized");
  const auto at = core::parse_rfc3339(call.text("at"));
  if (!at.ok()) return call.misused("-at needs a time like 2030-01-31T12:00:00Z");
  return std::optional(*at);
}

core::Result<int> plan_job(Call& call) {
  if (call.has("json-output") && call.has("t"))
    return core::invalid("Both -json-output and -t formatting are not allowed");
  TRY(const auto file, read_job_argument(call, JobFilePurpose::plan, Style::v1_1_0));
  const auto& job = file.job;
  TRY(const auto at, launches_from(call, job));
  if (!job.region.empty() && job.region != "global") call.api.use_region(job.region);
  const bool diff = !call.given("diff") || call.has("diff");
  core::json::Writer body;
  body.begin_object();
  body.key("Job");
  body.raw(core::model::job_to_api(job));
  body.key("Diff");
  body.boolean(diff);
  TRY(write_attachments(body, file, call.word(0)));
  body.end_object();
  TRY(const auto reply, call.put(kPlanning, "/v1/job/" + path_id(job.id.text) + "/plan", body.take()));
  const auto answer = reply.body.root();
  TRY(const auto plan, call.shown<Plan>(kPlanning, answer));
  const int code = plan.changes() ? kChanges : 0;
  if (plans_as_data(call)) {
    // The answer lacks what only the file shows.
    if (!file.warnings.empty()) call.err("Job Warnings:\n" + warning_text(file));
    TRY(call.has("t") ? call.show_template(answer) : call.show_json(answer));
    return code;
  }
  if (plan.diff) {
    TRY(auto changes, diff_text(answer.find("Diff").value, call.has("verbose")));
    print_coloured(call, changes.trim().add("\n\n"));
  }
  show_placement(call, plan, job, at);
  show_preempted(call, plan.annotations.preempted);
  show_submission(call, plan, warning_text(file, answer));
  return code;
}

}  // namespace

Commands job_plan_commands() {
  return {{{"job plan",
            "Shows what running a job file would change",
            {"path"},
            with_file_flags(
                {flag("diff", "Show the job's diff (the default); -diff=false leaves it out."),
                 flag("verbose", "Show added and removed groups and tasks in full."),
                 option("at", "time",
                        "Show the launches of a periodic job after this time, like 2030-01-31T12:00:00Z."),
                 flag("json-output", "Print the API's response as JSON."), kTemplate,
                 unused("policy-override", "", "this release has no Sentinel policies"),
                 unused("vault-token", "secret", "the agent's own token is used"),
                 unused("vault-namespace", "name", "the agent's own token is used")}),
            "Shows how a job file or Compose file differs from the registered job, and what the scheduler "
            "would do. Changes "
            "nothing.\n\nExit code 0: the job is unchanged, or no allocation is touched; 1: allocations "
            "would change; 255: an error.",
            {},
            {"plan"}},
           plan_job,
           kFailed}};
}

}  // namespace cli
