// SPDX-License-Identifier: MPL-2.0
// `job usage` and `top`: what tasks and nodes have used, compared with what is reserved.

#include <algorithm>
#include <format>

#include "cli/call.h"
#include "cli/commands.h"
#include "cli/common/traffic.h"
#include "cli/moment.h"
#include "core/base/text/integer.h"
#include "core/base/text/join.h"
#include "core/usage/summary.h"

namespace cli {
namespace {

using core::usage::Use;

constexpr std::size_t kUsageRowsShown = 12;
constexpr Flag kUsageSince =
    option("since", "moment", "A duration such as 90m or 7d, or a time such as 14:05. Default: 24h.");

// Durations are left to the server, whose clock counts.
core::Result<Api::Parameters> usage_parameters(const Call& call) {
  auto since = call.has("since") ? call.text("since") : "24h";
  if (!core::usage::parse_since(since, call.context.now()).ok()) {
    const auto moment = api_moment(since, call.context.now());
    if (!moment.ok() || core::parse_integer<std::uint64_t>(*moment))
      return call.misused("-since takes a duration such as 90m or 7d, or a time such as 14:05");
    since = *moment;
  }
  return Api::Parameters{{"since", std::move(since)}};
}

std::string whole(double figure) { return std::format("{:.0f}", figure); }
std::string throttling_of(const Use& use) { return std::format("{:.0f}%", 100 * use.throttled_share()); }
std::string share_of(double part, std::int64_t all) {
  return all > 0 ? std::format("{:.0f} ({:.0f}%)", part, 100 * part / static_cast<double>(all)) : whole(part);
}

const Row kUseHeadings{"CPU MHz", "Peak", "Memory MiB", "Peak", "Throttled", "OOM Kills"};

Row with_cells(Row row, const Row& more) {
  row.insert(row.end(), more.begin(), more.end());
  return row;
}

Row with_use(Row row, const Use& use) {
  return with_cells(std::move(row),
                    {whole(use.cpu), whole(use.cpu_peak), whole(use.memory_mb), whole(use.memory_peak_mb),
                     throttling_of(use), std::to_string(use.oom_kills)});
}

// The lines of a `resources` block, and why.
std::string advice_text(const core::usage::Advice& advice) {
  std::vector<std::string> settings;
  if (advice.cpu > 0) settings.push_back(std::format("cpu = {}", advice.cpu));
  if (advice.memory_mb > 0) settings.push_back(std::format("memory = {}", advice.memory_mb));
  return std::format("{} ({})", core::join(settings, ", "), core::join(advice.reasons, "; "));
}

// Joins neighbouring points, so that the table fits on a screen.
std::vector<Row> rows_by_time(const core::usage::TaskUsage& task, core::Duration step) {
  std::vector<Row> rows{with_cells({"From"}, kUseHeadings)};
  const auto first = task.points.front().time.at;
  const auto steps = (task.points.back().time.at - first) / step;
  const auto width = step * (steps / static_cast<std::int64_t>(kUsageRowsShown) + 1);
  std::map<core::WallTime, Use> joined;
  for (const auto& [time, use] : task.points) joined[first + (time.at - first) / width * width].add(use);
  for (const auto& [time, use] : joined) rows.push_back(with_use({local_time(time)}, use));
  rows.push_back(with_use({"all"}, task.use));
  return rows;
}

void show_task_usage(const Call& call, const core::usage::TaskUsage& task, core::Duration step) {
  call.out(std::format("Task {}.{}: {} running; each reserves {} MHz and {} MiB", task.group, task.task,
                       task.running, task.fit.reserved.cpu, task.fit.reserved.memory_mb));
  if (!task.points.empty() && step > core::Duration::zero()) call.out(call.table(rows_by_time(task, step)));
  std::vector<Row> rows{with_cells({"Alloc ID", "Node", "Status"}, kUseHeadings)};
  for (const auto& one : task.instances)
    if (rows.size() <= kUsageRowsShown || call.has("verbose"))
      rows.push_back(with_use({call.id(one.alloc), one.node, one.running ? "running" : "ended"}, one.use));
  const auto hidden = task.instances.size() + 1 - rows.size();
  call.out("\n" + call.table(std::move(rows)));
  if (hidden > 0) call.out(std::format("and {} more; -verbose lists them", hidden));
  if (task.advice) call.say("\nSuggested resources: " + advice_text(*task.advice));
}

// Returns the exit code.
int tell_of_silent_nodes(const Call& call, const core::usage::Report& report) {
  std::size_t unnamed = 0;
  for (const auto& node : report.silent)
    if (node.name.empty())
      ++unnamed;
    else
      call.err(std::format("No usage from node {}: {}", node.name, node.reason));
  if (unnamed > 0) call.err(std::format("No usage from {} node(s) that the token may not see", unnamed));
  if (report.not_asked > 0)
    call.err(
        std::format("{} node(s) without a known allocation of the job were not asked; -all-nodes asks them",
                    report.not_asked));
  return report.silent.empty() ? 0 : 2;
}

void show_route_usage(const Call& call, const core::usage::RouteUsage& route) {
  std::vector<Row> rows{with_traffic_heads({"Time"})};
  const auto per_row = route.points.size() / kUsageRowsShown + 1;
  for (std::size_t first = 0; first < route.points.size(); first += per_row) {
    core::usage::Traffic sum;
    for (auto i = first; i < std::min(first + per_row, route.points.size()); ++i)
      sum.add(route.points[i].traffic);
    rows.push_back(with_traffic({local_time(route.points[first].time.at)}, sum));
  }
  call.out("\n" + route.route.url + "\n" + call.table(std::move(rows), {}, "-"));
}

core::Result<int> job_usage(Call& call) {
  TRY(auto parameters, usage_parameters(call));
  if (call.has("all-nodes")) parameters.emplace_back("all_nodes", "true");
  // The nodes still know a job that the servers have forgotten.
  const auto id = call.resolve("Error reading usage", kJobs);
  if (!id.ok() && id.error().code != core::Errc::not_found) return id.error();
  const auto reply =
      call.get("Error reading usage", "/v1/job/" + path_id(id.ok() ? *id : call.word(0)) + "/usage",
               std::move(parameters));
  if (!reply.ok()) return id.ok() || reply.error().code != core::Errc::not_found ? reply.error() : id.error();
  TRY(const auto report, call.shown<core::usage::Report>("Error reading usage", reply->body.root()));
  if (call.as_data()) {
    TRY(call.show_data(reply->body.root()));
    return tell_of_silent_nodes(call, report);
  }
  call.say(report.tasks.empty() ? "Nothing was measured since " + local_time(report.from.at)
                                : "Usage of one instance, since " + local_time(report.from.at));
  for (const auto& task : report.tasks) {
    call.out("");
    show_task_usage(call, task, report.step);
  }
  for (const auto& route : report.routes) show_route_usage(call, route);
  return tell_of_silent_nodes(call, report);
}

std::vector<Row> top_node_rows(const core::usage::Report& report) {
  std::vector<Row> rows{{"Node", "CPU MHz", "Reserved", "Used", "Memory MiB", "Reserved", "Used", "Peak"}};
  for (const auto& [id, name, capacity, allocated, use, points] : report.nodes)
    rows.push_back(
        {name, std::to_string(capacity.cpu), share_of(static_cast<double>(allocated.cpu), capacity.cpu),
         share_of(use.cpu, capacity.cpu), std::to_string(capacity.memory_mb),
         share_of(static_cast<double>(allocated.memory_mb), capacity.memory_mb),
         share_of(use.memory_mb, capacity.memory_mb), share_of(use.memory_peak_mb, capacity.memory_mb)});
  return rows;
}

std::string job_name_of(const core::usage::TaskUsage& task, const Call& call) {
  return call.api.name_space() == "*" && task.ns != "default" ? task.ns + "/" + task.job : task.job;
}

std::vector<Row> top_task_rows(const std::vector<core::usage::TaskUsage>& tasks, const Call& call) {
  std::vector<Row> rows{
      {"Job", "Task", "Running", "CPU MHz", "Used", "Memory MiB", "Peak", "Throttled", "OOM Kills"}};
  for (const auto& task : tasks) {
    const auto& reserved = task.fit.reserved;
    const auto& use = task.fit.use;
    rows.push_back({job_name_of(task, call), task.group + "." + task.task, std::to_string(task.running),
                    std::to_string(reserved.cpu), share_of(use.cpu, reserved.cpu),
                    std::to_string(reserved.memory_mb), share_of(use.memory_peak_mb, reserved.memory_mb),
                    throttling_of(use), std::to_string(use.oom_kills)});
  }
  return rows;
}

void show_top(const Call& call, core::usage::Report report) {
  auto& tasks = report.tasks;
  // A task that is killed as soon as it starts is seldom seen running.
  std::erase_if(tasks, [&](const core::usage::TaskUsage& task) {
    return task.running == 0 && task.fit.use.oom_kills == 0 && !call.has("all");
  });
  std::ranges::stable_sort(tasks, std::ranges::greater(), [](const core::usage::TaskUsage& task) {
    return task.fit.use.memory_mb * static_cast<double>(task.running);
  });
  call.say("Usage since " + local_time(report.from.at));
  if (!report.nodes.empty()) call.out("\n" + call.table(top_node_rows(report)));
  call.out("\n" +
           (tasks.empty() ? "No running tasks were measured" : call.table(top_task_rows(tasks, call))));
  std::vector<Row> advice{{"Job", "Task", "Suggested resources"}};
  for (const auto& task : tasks)
    if (task.advice)
      advice.push_back({job_name_of(task, call), task.group + "." + task.task, advice_text(*task.advice)});
  if (advice.size() > 1) call.out("\n" + call.table(std::move(advice)));
}

core::Result<int> top(Call& call) {
  TRY(auto parameters, usage_parameters(call));
  if (!call.api.names_namespace()) call.api.use_namespace("*");
  TRY(const auto reply, call.get("Error reading usage", "/v1/usage", std::move(parameters)));
  TRY(const auto report, call.shown<core::usage::Report>("Error reading usage", reply.body.root()));
  if (call.as_data())
    TRY(call.show_data(reply.body.root()));
  else
    show_top(call, report);
  return tell_of_silent_nodes(call, report);
}

}  // namespace

Commands usage_commands() {
  Commands all{
      {{"job usage",
        "Shows the CPU and memory that a job has used",
        {"job"},
        {kUsageSince,
         flag("all-nodes", "In a large cluster, also ask the nodes without a known allocation of the job."),
         flag("verbose", "Show whole ids, and all instances."), kJson, kTemplate},
        "Shows the CPU, memory, throttling and OOM kills of a job's tasks, by time and by instance. The "
        "nodes "
        "keep these figures for 14 days, also of allocations that have ended, and of the runs of a periodic "
        "or "
        "parameterized job.\n\nExit code 2: a node did not answer; standard error names the node."},
       job_usage},
      {{"top",
        "Compares the use of nodes and tasks with their reservations",
        {},
        {kUsageSince, flag("all", "Also list the tasks that do not run now."), kJson, kTemplate},
        "Shows what each node and each task has used, beside what is reserved, and suggests `resources` for "
        "tasks that are too large or too small. The figures of a task are those of one instance with its "
        "current reservation. Without -namespace it shows all namespaces that the token may read.\n\nExit "
        "code "
        "2: a node did not answer; standard error names the node."},
       top}};
  all.front().spec.flags_may_follow = true;
  return all;
}

}  // namespace cli
