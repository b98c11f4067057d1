// SPDX-License-Identifier: MPL-2.0
// `compose top`: the columns of `ps -ef` for the processes of each container.

#include <format>

#include "cli/features/compose/commands.h"
#include "cli/features/compose/monitoring/containers.h"
#include "cli/features/compose/ps.h"
#include "cli/moment.h"
#include "core/usage/processes.h"

namespace cli::compose {
namespace {

using ProcessesByTask = std::map<std::string, core::usage::ProcessList>;

// "14:05" on the same day, and otherwise the date.
std::string start_text(core::WallTime started, core::WallTime now) {
  const auto then = local_time(started);
  const auto date = then.substr(0, then.find(' '));
  return local_time(now).starts_with(date) ? then.substr(date.size() + 1, 5) : date;
}

Row process_row(const Container& container, const core::usage::Process& process, core::WallTime now) {
  const auto age = std::max<core::Duration>(now - process.started.at, std::chrono::seconds(1));
  const auto seconds = process.cpu_time / std::chrono::seconds(1);
  return {container.service,
          std::to_string(container.number),
          process.user == 0 ? "root" : std::to_string(process.user),
          std::to_string(process.pid),
          std::to_string(process.parent),
          std::to_string(process.cpu_time / (age / 100)),
          start_text(process.started.at, now),
          process.terminal.empty() ? "?" : process.terminal,
          std::format("{:02}:{:02}:{:02}", seconds / 3600, seconds / 60 % 60, seconds % 60),
          process.command};
}

// Empty if the answer has all processes of the container, or if that has ended meanwhile.
std::string why_incomplete(const Container& container, const core::Result<ProcessesByTask>& answer) {
  if (!answer.ok() && answer.error().code == core::Errc::not_found)
    return "the container is gone, or its node cannot be reached";
  if (!answer.ok()) return answer.error().detail;
  const auto list = answer->find(container.service);
  if (list == answer->end()) return "";
  if (list->second.omitted > 0) return std::to_string(list->second.omitted) + " are over the limit";
  return list->second.processes.empty() ? "the node cannot read the container's control group" : "";
}

core::Result<int> list_processes(Call& call) {
  TRY(const auto stack, find_stack(call));
  TRY(check_services(stack, call.words));
  TRY(const auto containers, watched_containers(call, stack, false));
  if (containers.empty()) return explain_no_containers(call, stack), 0;
  const auto answers = ask_nodes<ProcessesByTask>(call, containers, "processes");
  std::vector<Row> rows{{"SERVICE", "#", "UID", "PID", "PPID", "C", "STIME", "TTY", "TIME", "CMD"}};
  int code = 0;
  for (std::size_t i = 0; i < containers.size(); ++i) {
    const auto& container = containers[i];
    const auto& answer = answers[i];
    if (!answer.ok() && answer.error().code == core::Errc::denied)
      return core::within("Error listing processes, which needs the capability alloc-exec", answer.error());
    if (const auto why = why_incomplete(container, answer); !why.empty()) {
      call.err(std::format("Processes of {} on node {} are missing: {}", container_name(stack, container),
                           container.alloc.node_name, why));
      code = 2;
    }
    if (!answer.ok() || !answer->contains(container.service)) continue;
    for (const auto& process : answer->at(container.service).processes)
      rows.push_back(process_row(container, process, call.context.now()));
  }
  // A long command line is left to the terminal, since fitting it would part it from its process.
  if (rows.size() > 1) call.out(table(std::move(rows)));
  return code;
}

}  // namespace

Command top_command() {
  return {{"compose top",
           "Lists the processes of a project's containers",
           {"[service...]"},
           with_project_flags({}),
           "Needs the capability alloc-exec. Exit code 2: a node did not list them."},
          list_processes};
}

}  // namespace cli::compose
