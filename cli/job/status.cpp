// SPDX-License-Identifier: MPL-2.0
#include <algorithm>

#include "cli/call.h"
#include "cli/command.h"
#include "cli/commands.h"
#include "cli/common/alloc_stub.h"
#include "cli/common/deployment_text.h"
#include "cli/common/job_health.h"
#include "cli/common/monitor.h"
#include "cli/common/problems.h"
#include "cli/common/waiting_text.h"
#include "cli/common/web_page.h"
#include "cli/feature.h"
#include "cli/job/launch_text.h"
#include "cli/job/list.h"
#include "core/model/alloc/eval.h"
#include "core/model/job/job.h"

namespace cli {
namespace {

using core::model::Evaluation;
using core::model::Job;

std::string joined(const std::vector<std::string>& words) {
  std::string out;
  for (const auto& word : words) out += (out.empty() ? "" : ",") + word;
  return out;
}

void show_job(const Call& call, const Job& job) {
  const bool old = call.old && !job.starts_others();  // unknown to v0.1.2
  std::vector<std::pair<std::string, std::string>> lines{{"ID", job.id.text}, {"Name", job.name}};
  if (!old) lines.emplace_back("Submit Date", absolute_time(job.submit_time));
  lines.insert(lines.end(), {{"Type", job.type.text()},
                             {"Priority", std::to_string(job.priority)},
                             {"Datacenters", joined(job.datacenters)}});
  if (!old) lines.insert(lines.end(), {{"Namespace", job.ns}, {"Node Pool", job.node_pool}});
  lines.emplace_back("Status", job_status_text(job));
  const bool parameterized = job.parameterized && !job.dispatched;
  if (!old)
    lines.insert(lines.end(), {{"Periodic", job.periodic ? "true" : "false"},
                               {"Parameterized", parameterized ? "true" : "false"}});
  if (job.periodic && !parameterized) {
    const auto now = call.context.now();
    lines.emplace_back("Next Periodic Launch", next_launch_text(job, now));
    if (const auto later = later_launches_text(job, now); !later.empty())
      lines.emplace_back("Later Launches", later);
  }
  if (const auto health = old ? std::nullopt : health_of(call.api, key(job))) {
    lines.emplace_back("Health", health_line(*health, call.context.now()));
    if (needs_attention(health->health)) lines.emplace_back("More", "nomad why " + job.id.text);
  }
  if (!old)
    for (const auto describe : feature_hooks(&Feature::describe_job)) describe(call, job, lines);
  call.out(call.key_values(lines));
}

struct Summary {
  std::map<std::string, std::map<std::string, std::int64_t>> groups;
  std::map<std::string, std::int64_t> children;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Summary", &Summary::groups);
    visit("Children", &Summary::children);
  }
};

core::Result<int> show_children(const Call& call, const Job& job) {
  const bool dispatched = job.parameterized.has_value() && !job.dispatched;
  if (dispatched) {
    const auto& asked = *job.parameterized;
    call.out("\nParameterized Job\n" + call.key_values({{"Payload", asked.payload},
                                                        {"Required Metadata", joined(asked.meta_required)},
                                                        {"Optional Metadata", joined(asked.meta_optional)}}));
  }
  TRY(auto summary, call.read<Summary>("Error querying job", "/v1/job/" + path_id(job.id.text) + "/summary"));
  Row counts;
  for (const char* status : {"Pending", "Running", "Dead"})
    counts.push_back(std::to_string(summary.children[status]));
  call.out(std::string(dispatched ? "\nParameterized Job Summary\n" : "\nChildren Job Summary\n") +
           call.table({{"Pending", "Running", "Dead"}, counts}));
  TRY(const auto children, call.read<std::vector<JobStub>>(
                               "Error querying job", "/v1/jobs",
                               {{"prefix", job.id.text + (dispatched ? "/dispatch-" : "/periodic-")}}));
  if (children.empty())
    return call.out(dispatched ? "\nNo dispatched instances of parameterized job found"
                               : "\nNo instances of periodic job found"),
           0;
  std::vector<Row> rows{{"ID", "Status"}};
  for (const auto& child : children) rows.push_back({child.id.text, job_status_text(child)});
  call.out(std::string(dispatched ? "\nDispatched Jobs\n" : "\nPreviously Launched Jobs\n") +
           call.table(rows));
  return 0;
}

void show_summary(const Call& call, const std::string& id) {
  const auto summary = call.read<Summary>("", "/v1/job/" + path_id(id) + "/summary");
  if (!summary.ok()) return;
  std::vector<Row> rows{{"Task Group", "Queued", "Starting", "Running", "Failed", "Complete", "Lost"}};
  const bool any_unknown = std::any_of(summary->groups.begin(), summary->groups.end(),
                                       [](auto item) { return item.second["Unknown"] > 0; });
  if (any_unknown) rows[0].push_back("Unknown");
  for (auto [group, counts] : summary->groups) {
    Row row{group};
    for (std::size_t column = 1; column < rows[0].size(); ++column)
      row.push_back(std::to_string(counts[rows[0][column]]));
    rows.push_back(std::move(row));
  }
  call.out("\nSummary\n" + call.table(rows));
}

void show_evals(const Call& call, const std::vector<Evaluation>& evals) {
  std::vector<Row> rows{{"ID", "Priority", call.old ? "TriggeredBy" : "Triggered By", "Status"}};
  if (!call.old) rows[0].push_back("Placement Failures");
  for (const auto& eval : evals) {
    rows.push_back({call.id(eval.id.text), std::to_string(eval.priority), eval.triggered_by,
                    std::string(core::to_word(eval.status))});
    if (!call.old)
      rows.back().push_back(!eval.terminal()             ? "N/A - In Progress"
                            : eval.failed_groups.empty() ? "false"
                                                         : "true");
  }
  call.out((call.old ? "\n==> Evaluations\n" : "\nEvaluations\n") + call.table(rows));
}

void show_waiting(const Call& call, const std::string& ns, const std::vector<Evaluation>& evals) {
  const auto waiting = std::find_if(evals.begin(), evals.end(), [](const Evaluation& eval) {
    return eval.status == core::model::EvalStatus::blocked && !eval.waits_for.empty();
  });
  if (waiting == evals.end()) return;
  std::string text = "\nWaiting";
  for (const auto& line : waiting_lines(call.api, ns, waiting->waits_for)) text += "\n" + line;
  call.say(text);
}

void show_failures(const Call& call, const std::vector<Evaluation>& evals) {
  const auto blocked = std::find_if(evals.begin(), evals.end(), [](const Evaluation& eval) {
    return eval.status == core::model::EvalStatus::blocked && !eval.failed_groups.empty();
  });
  const auto failed = std::find_if(evals.begin(), evals.end(),
                                   [](const Evaluation& eval) { return !eval.failed_groups.empty(); });
  const bool waiting = std::any_of(evals.begin(), evals.end(), [](const Evaluation& eval) {
    return eval.status == core::model::EvalStatus::blocked;
  });
  if (!waiting || failed == evals.end()) return;
  const auto& shown = blocked != evals.end() ? *blocked : *failed;
  std::string text = "\nPlacement Failure";
  for (const auto& [group, metric] : shown.failed_groups) {
    text += "\nTask Group \"" + group + "\":";
    for (const auto& line : metric_lines(metric, "  ")) text += "\n" + line;
  }
  call.say(text);
}

void show_allocs_old(const Call& call, const std::vector<AllocStub>& allocs) {
  std::vector<Row> rows{{"ID", "EvalID", "NodeID", "TaskGroup", "Desired", "Status"}};
  for (const auto& alloc : allocs)
    rows.push_back({alloc.id.text, alloc.eval_id, alloc.node_id, alloc.task_group, alloc.desired_status,
                    alloc.client_status});
  call.out("\n==> Allocations\n" + table(rows));
}

std::string alloc_table(const Call& call, const std::vector<AllocStub>& allocs) {
  if (allocs.empty()) return "No allocations placed";
  const bool verbose = call.has("verbose");
  std::vector<Row> rows;
  if (verbose)
    rows.push_back({"ID", "Eval ID", "Node ID", "Node Name", "Task Group", "Version", "Desired", "Status",
                    "Created", "Modified"});
  else
    rows.push_back({"ID", "Node ID", "Task Group", "Version", "Desired", "Status", "Created", "Modified"});
  for (const auto& alloc : allocs) {
    Row row{call.id(alloc.id.text)};
    if (verbose) row.push_back(alloc.eval_id);
    row.push_back(call.id(alloc.node_id));
    if (verbose) row.push_back(alloc.node_name);
    row.insert(row.end(), {alloc.task_group, std::to_string(alloc.job_version), alloc.desired_status,
                           alloc.client_status, call.time(alloc.create_time), call.time(alloc.modify_time)});
    rows.push_back(std::move(row));
  }
  return call.table(rows, {"Modified", "Version"});
}

core::Result<int> job_allocs(Call& call) {
  constexpr auto kFailing = "Error retrieving allocations";
  TRY(const auto id, call.resolve("Error querying job", kJobs));
  Api::Parameters all;
  if (call.has("all")) all.emplace_back("all", "true");
  TRY(const auto reply, call.get(kFailing, "/v1/job/" + path_id(id) + "/allocations", std::move(all)));
  if (call.as_data()) return call.show_data(reply.body.root());
  TRY(auto allocs, call.shown<std::vector<AllocStub>>(kFailing, reply.body.root()));
  std::stable_sort(allocs.begin(), allocs.end(),
                   [](const AllocStub& a, const AllocStub& b) { return a.create_index > b.create_index; });
  call.out(alloc_table(call, allocs));
  return 0;
}

void show_actions(const Call& call, const Job& job) {
  std::vector<Row> rows{{"Action Name", "Task Group", "Task"}};
  for (const auto& group : job.groups)
    for (const auto& task : group.tasks)
      for (const auto& action : task.actions) rows.push_back({action.name, group.name, task.name});
  if (rows.size() > 1) call.out("\nActions\n" + call.table(std::move(rows)));
}

// What is known about a job, as Nomad's own -json and -t have it: a list of one object.
core::Result<int> show_job_data(const Call& call, const std::string& path) {
  core::json::Writer w;
  w.begin_array();
  w.begin_object();
  for (const auto& [name, part] : {std::pair{"Allocations", "/allocations"},
                                   {"Evaluations", "/evaluations"},
                                   {"LatestDeployment", "/deployment"},
                                   {"Summary", "/summary"}}) {
    TRY(const auto reply, call.get("Error querying job", path + part));
    w.key(name);
    w.raw(reply.body.root().text());
  }
  w.end_object();
  w.end_array();
  TRY(const auto all, core::json::parse(w.view(), {.bytes = w.view().size()}));
  return call.show_data(all.root());
}

core::Result<int> show_job(const Call& call) {
  constexpr auto kFailing = "Error querying job";
  TRY(const auto id, call.resolve(kFailing, kJobs));
  const auto path = "/v1/job/" + path_id(id);
  TRY(const auto reply, call.get(kFailing, path));
  if (call.as_data()) return show_job_data(call, path);
  TRY(const auto job, call.shown<Job>(kFailing, reply.body.root()));
  offer_page(call, job_page(job.id.text, job.ns));
  show_job(call, job);
  if (call.has("short")) return 0;
  if (job.starts_others()) return show_children(call, job);
  TRY(const auto evals, call.newest<Evaluation>("Error querying job evaluations", path + "/evaluations"));
  Api::Parameters all;
  if (call.has("all-allocs")) all.emplace_back("all", "true");
  TRY(const auto allocs,
      call.newest<AllocStub>("Error querying job allocations", path + "/allocations", all));
  if (call.old) {
    show_evals(call, evals);
    show_allocs_old(call, allocs);
    return 0;
  }
  show_summary(call, id);
  if (call.has("evals") || call.has("verbose")) show_evals(call, evals);
  show_waiting(call, job.ns, evals);
  show_failures(call, evals);
  TRY(const auto latest,
      call.read<core::model::Deployment>("Error querying latest job deployment", path + "/deployment"));
  if (!latest.id.empty()) call.out("\nLatest Deployment\n" + deployment_text(call, latest, true));
  show_actions(call, job);
  call.out("\nAllocations\n" + alloc_table(call, allocs));
  return 0;
}

// Runs `nomad <topic> status <id>` with the flags of this call.
int status_by(const Call& call, const std::string& topic, const std::string& id) {
  const auto& all = commands();
  const auto other = std::find_if(all.begin(), all.end(),
                                  [&](const Command& one) { return one.spec.name == topic + " status"; });
  ASSERT(other != all.end());
  std::vector<std::string> arguments{topic, "status"};
  const auto hand_on = [&](const Flag& flag) {
    const auto word = "-" + std::string(flag.name);
    arguments.push_back(flag.value.empty() ? word : word + "=" + call.text(flag.name));
  };
  for (const auto& flag : Api::flags())
    if (flag.unused.empty() && call.has(flag.name)) hand_on(flag);
  for (const auto& flag : call.spec.flags) {
    if (!call.has(flag.name)) continue;
    const auto& known = other->spec.flags;
    if (std::any_of(known.begin(), known.end(), [&](const Flag& one) { return one.name == flag.name; }))
      hand_on(flag);
    else
      call.err("Warning: -" + std::string(flag.name) + " changes nothing: this is not a job");
  }
  arguments.insert(arguments.end(), {"--", id});
  return dispatch(call.context, arguments);
}

// As in Nomad 1.x, `nomad status` takes any id. `no_job` is the error if it is of nothing else either.
core::Result<int> show_other(const Call& call, const core::Error& no_job) {
  const std::pair<const Kind*, const char*> others[] = {
      {&kAllocs, "alloc"}, {&kEvals, "eval"}, {&kDeployments, "deployment"}, {&kNodes, "node"}};
  for (const auto& [kind, topic] : others) {
    const auto id = resolve(call.api, *kind, call.word(0));
    if (!id.ok() && id.error().code == core::Errc::conflict) return id.error();
    if (id.ok() && call.api.get(std::string(kind->one) + path_id(*id)).ok())
      return status_by(call, topic, *id);
  }
  return no_job;
}

// On standard error, since scripts read the table. The token may lack the right to see them.
void warn_of_machines(const Call& call) {
  using core::health::ObjectKind;
  auto problems = read_problems(call.api);
  if (!problems.ok()) return;
  std::erase_if(*problems, [](const auto& one) {
    return one.kind != ObjectKind::node && one.kind != ObjectKind::server;
  });
  if (problems->empty()) return;
  const auto more = problems->size() > 1 ? ", and " + std::to_string(problems->size() - 1) + " more" : "";
  call.err("\nMachines have problems: " + problems->front().summary + more + ". See `nomad why`.");
}

core::Result<int> job_status(Call& call) {
  if (call.words.empty()) {
    offer_page(call, "jobs");
    TRY(const auto code, list_jobs(call));
    if (call.spelling == "status" && !call.as_data()) warn_of_machines(call);
    return code;
  }
  if (call.api.name_space() == "*") {
    TRY(auto found, namespace_of_job(call.api, call.word(0)));
    call.api.use_namespace(std::move(found));
  }
  auto shown = show_job(call);
  // Scripts for v0.1.2 learn from the exit code whether a job exists. They know none of these flags.
  const bool only_jobs = call.spelling != "status" || (call.old && !call.as_data() && !call.has("verbose"));
  if (shown.ok() || shown.error().code != core::Errc::not_found || only_jobs) return shown;
  return show_other(call, shown.error());
}

// Prints a version of the job as it was written, with -with-vars also the values of its variables.
core::Result<int> show_source(const Call& call, const std::string& id, const std::string& version) {
  constexpr auto kFailing = "Error reading the job's source";
  TRY(const auto reply, call.get(kFailing, "/v1/job/" + path_id(id) + "/submission", {{"version", version}}));
  core::model::JobSubmission written;
  if (auto read = core::decode(reply.body.root(), written); !read.ok())
    return core::within(kFailing, std::move(read).error());
  call.context.ui.raw(written.source + (written.source.ends_with('\n') ? "" : "\n"));
  if (!call.has("with-vars")) return 0;
  for (const auto& [name, value] : written.variable_flags)
    call.out("# -var " + name + "=" + plain_word(value));
  if (!written.variables.empty()) call.context.ui.raw("# -var-file\n" + written.variables);
  return 0;
}

core::Result<core::json::Document> job_version(const Call& call, const std::string& id) {
  constexpr auto kFailing = "Error inspecting job";
  if (!call.has("version")) {
    TRY(auto reply, call.get(kFailing, "/v1/job/" + path_id(id)));
    return std::move(reply.body);
  }
  TRY(const auto reply, call.get(kFailing, "/v1/job/" + path_id(id) + "/versions"));
  const auto versions = reply.body.root().find("Versions").value;
  for (std::size_t i = 0; i < versions.size(); ++i)
    if (versions.element(i).find("Version").value.text() == call.text("version"))
      return core::json::parse(versions.element(i).text());
  return core::Error{core::Errc::not_found, "version " + call.text("version") + " of the job is not known"};
}

core::Result<int> inspect_job(Call& call) {
  TRY(const auto id, call.resolve("Error inspecting job", kJobs));
  TRY(const auto job, job_version(call, id));
  if (call.has("hcl")) return show_source(call, id, job.root().find("Version").value.text());
  if (call.has("t")) return call.show_data(job.root());
  TRY(const auto whole, core::json::parse("{\"Job\":" + job.root().text() + "}"));
  return call.show_json(whole.root());
}

}  // namespace

Commands job_status_commands() {
  return {
      {{"job allocs",
        "Lists the allocations of a job",
        {"job"},
        {flag("all", "Include the allocations of earlier jobs with this ID."), kVerbose, kJson, kTemplate}},
       job_allocs},
      {{"job inspect",
        "Prints a job as JSON, or as it was written",
        {"job"},
        {flag("json", "Has no effect: the output is always JSON."), kTemplate,
         option("version", "n", "Print this version of the job."),
         flag("hcl", "Print the job file from which the job was registered."),
         flag("with-vars", "With -hcl, also the values that were given for its variables.")},
        "Prints the registered job as JSON.",
        {},
        {"inspect"}},
       inspect_job},
      {{"job status",
        "Lists jobs, or shows one",
        {"[job]"},
        {flag("short", "Show only the job's own fields."), flag("evals", "Show evaluations too."),
         flag("all-allocs", "Show allocations of earlier jobs with this id, too."), kVerbose, kUi, kJson,
         kTemplate},
        "Lists the jobs, or shows one with its allocations. A job may be named by the beginning of its "
        "id; then -json and -t print its allocations, evaluations, latest deployment and summary. 'nomad "
        "status' takes the id of an allocation, evaluation, deployment or node as well, on a terminal or "
        "with -verbose, -json or -t.",
        {"status"}},
       job_status}};
}

}  // namespace cli
