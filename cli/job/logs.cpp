// SPDX-License-Identifier: MPL-2.0
// `job logs`: the output of all instances of a job.
#include "cli/command.h"
#include "cli/commands.h"
#include "cli/common/log_stream.h"
#include "cli/lookup.h"
#include "cli/moment.h"
#include "cli/text/plain_text.h"
#include "core/base/text/integer.h"
#include "core/model/job/job.h"

namespace cli {
namespace {

constexpr std::int64_t kFollowedLines = 10;

core::Result<Api::Parameters> log_parameters(const Call& call) {
  if (call.has("stdout") && call.has("stderr"))
    return call.misused("-stdout and -stderr cannot be used together");
  if (call.number("n", 0) < 0) return call.misused("-n must not be negative");
  Api::Parameters out;
  if (call.has("f")) out.emplace_back("follow", "true");
  if (call.has("stdout") || call.has("stderr"))
    out.emplace_back("type", call.has("stdout") ? "stdout" : "stderr");
  if (call.has("grep")) out.emplace_back("grep", call.text("grep"));
  if (call.has("group")) out.emplace_back("group", call.text("group"));
  if (call.has("task")) out.emplace_back("task", call.text("task"));
  if (call.has("n") || (call.has("f") && !call.has("since")))
    out.emplace_back("tail", std::to_string(call.number("n", kFollowedLines)));
  if (call.has("node")) out.emplace_back("node", call.text("node"));
  if (call.has("f") && call.has("until")) return call.misused("-f and -until cannot be used together");
  for (const std::string name : {"since", "until"}) {
    if (!call.has(name)) continue;
    auto moment = api_moment(call.text(name), call.context.now());
    if (!moment.ok() || core::parse_integer<std::uint64_t>(*moment))
      return call.misused("-" + name + " takes a time such as 14:05, or a duration such as 10m");
    out.emplace_back(name, std::move(*moment));
  }
  for (const auto& [name, parameter] : {std::pair{"B", "before"}, {"A", "after"}}) {
    if (!call.has(name) && !call.has("C")) continue;
    const auto lines = call.number(name, call.number("C", 0));
    if (!call.has("grep")) return call.misused("-A, -B and -C need -grep");
    if (lines < 0) return call.misused("-A, -B and -C must not be negative");
    out.emplace_back(parameter, std::to_string(lines));
  }
  return out;
}

// Without this check, a misspelt group or task would look like a task without output.
core::Status check_names(const Call& call, const std::string& id) {
  const auto job = call.has("group") || call.has("task")
                       ? call.read<core::model::Job>("", "/v1/job/" + path_id(id))
                       : core::Error{};
  if (!job.ok()) return core::ok_status();
  for (const auto& group : job->groups)
    for (const auto& task : group.tasks)
      if ((!call.has("group") || call.text("group") == group.name) &&
          (!call.has("task") || call.text("task") == task.name))
        return core::ok_status();
  return core::Error{core::Errc::not_found, "Job " + core::quoted(id) + " has no such group or task"};
}

core::Result<int> job_logs(Call& call) {
  constexpr auto kFailing = "Error reading logs";
  TRY(auto parameters, log_parameters(call));
  // Nodes may have logs of a job that the servers have forgotten.
  const auto known = call.resolve(kFailing, kJobs);
  if (!known.ok() && known.error().code != core::Errc::not_found) return known.error();
  const auto id = known.ok() ? *known : call.words.front();
  TRY(check_names(call, id));
  bool incomplete = false;
  const auto streamed =
      stream_job_logs(call.api, id, std::move(parameters), [&](const core::logs::Line& line) {
        if (line.event == core::logs::kNoAnswer) {
          call.err("==> No logs from node " + plain_word(line.node) + ": " + plain_word(line.text));
          incomplete = true;
        }
        if (line.event == core::logs::kGone)
          call.err("==> " + (line.node.empty() ? "" : "Node " + plain_word(line.node) + ": ") +
                   plain_word(line.text));
        if (!line.event.empty() || line.alloc.empty()) return true;
        if (call.has("json"))
          return call.context.ui.raw(plain_json(core::to_compact_json(line), false) + "\n");
        const auto time = call.has("timestamps") ? local_time(line.time.at) + " " : "";
        return call.context.ui.raw(time + instance_of(line, id) + " | " +
                                   (call.context.columns > 0 ? plain_lines(line.text) : line.text) + "\n");
      });
  if (!streamed.ok() && !known.ok() && streamed.error().code == core::Errc::not_found) return known.error();
  if (!streamed.ok()) return core::within(kFailing, streamed.error());
  return incomplete ? 2 : 0;
}

}  // namespace

Commands job_logs_commands() {
  return {{{"job logs",
            "Prints the logs of all allocations of a job",
            {"job"},
            {flag("f", "Follow the output, also of instances that start later."),
             option("since", "moment",
                    "Only lines after a time such as 14:05, or within a duration such as 10m."),
             option("until", "moment",
                    "Only lines up to a time such as 14:10, or up to a duration such as 5m ago."),
             option("grep", "pattern", "Only lines that match this regular expression (RE2)."),
             number("A", "With -grep: also this many lines after each match."),
             number("B", "With -grep: also this many lines before each match."),
             number("C", "With -grep: also this many lines before and after each match."),
             number("n",
                    "Only the last n lines of each task's stdout and stderr. Default with -f and without "
                    "-since: 10."),
             option("group", "name", "Only this group."), option("task", "name", "Only this task."),
             option("node", "node", "Only the node with this name, or with an ID that begins so."),
             flag("stdout", "Only standard output."), flag("stderr", "Only standard error."),
             flag("timestamps", "Begin each line with its time."), flag("json", "Print each line as JSON.")},
            "Prints the logs of a job's tasks on all nodes, merged by time, and marks each line with its "
            "instance. The output includes ended and removed allocations, and the runs of a periodic or "
            "parameterized job. Standard error says which logs are gone.\n\nExit code 2: a node did not "
            "respond; standard error names the node."},
           job_logs}};
}

}  // namespace cli
