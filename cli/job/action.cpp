// SPDX-License-Identifier: MPL-2.0
// `job action`: runs a command that a job defines for one of its tasks.
#include <unistd.h>

#include <algorithm>

#include "cli/alloc/remote_command.h"
#include "cli/call.h"
#include "cli/commands.h"
#include "cli/common/alloc_files.h"

namespace cli {
namespace {

constexpr auto kActionFailing = "failed to run the action";

struct ActionStub {
  std::string name, task, group;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Name", &ActionStub::name);
    visit("TaskName", &ActionStub::task);
    visit("TaskGroupName", &ActionStub::group);
  }
};

// The job's action of this name. The task has to be named only if several have one.
core::Result<ActionStub> action_named(const Call& call, const std::string& job) {
  TRY(auto all,
      call.read<std::vector<ActionStub>>("Error querying actions", "/v1/job/" + path_id(job) + "/actions"));
  const auto differs = [&](const ActionStub& action) {
    return action.name != call.word(0) || (call.has("task") && action.task != call.text("task")) ||
           (call.has("group") && action.group != call.text("group"));
  };
  std::string names;
  for (const auto& action : all) names += "\n  * " + action.name + " of task " + action.task;
  std::erase_if(all, differs);
  if (all.size() == 1) return all.front();
  if (!all.empty())
    return call.misused("several tasks have an action \"" + call.word(0) +
                        "\": name one with -task, and its group with -group");
  return core::Error{core::Errc::not_found,
                     "job \"" + job + "\" has no such action" + (names.empty() ? "" : "; it has:" + names)};
}

core::Result<int> run_action(Call& call) {
  const auto escape = call.given("e") ? call.text("e") : "~";
  if (escape.size() > 1 && escape != "none") return call.misused("-e takes one character, or \"none\"");
  if (!call.has("job")) return call.misused("A job ID is required");
  TRY(const auto job, call.resolve(kActionFailing, kJobs, call.text("job")));
  TRY(const auto action, action_named(call, job));
  TRY(const auto alloc, call.has("alloc") ? find_alloc(call.api, call.text("alloc"), false)
                                          : find_alloc(call.api, job, true, action.group));
  const bool at_terminal = ::isatty(STDIN_FILENO) != 0 && ::isatty(STDOUT_FILENO) != 0;
  const bool terminal = call.given("t") ? call.has("t") : at_terminal;
  const RemoteCommand command{.path = "/v1/job/" + path_id(job) + "/action",
                              .parameters = {{"action", action.name},
                                             {"task", action.task},
                                             {"allocID", alloc.id.text},
                                             {"tty", terminal ? "true" : "false"}},
                              .input = !call.given("i") || call.has("i"),
                              .terminal = terminal,
                              .escape = escape.size() == 1 ? escape[0] : '\0'};
  int code = 0;
  auto status = on_node(call.api, alloc.node_id, [&](const Api& agent) -> core::Status {
    TRY(code, run_remotely(agent, command, call.context.ui));
    return core::ok_status();
  });
  if (!status.ok()) return core::within(kActionFailing, std::move(status).error());
  return code;
}

}  // namespace

Commands job_action_commands() {
  return {{{"job action",
            "Runs a command that a job defines",
            {"action"},
            {option("job", "id", "The job."),
             option("group", "name", "The group, if several have such an action."),
             option("task", "name", "The task, if several have such an action."),
             option("alloc", "id",
                    "The allocation in which the action runs. Default: the newest running allocation."),
             flag("i", "Pass standard input to the command (the default); -i=false turns that off."),
             flag("t", "Allocate a terminal (the default on a terminal); -t=false turns that off."),
             option("e", "character",
                    "The escape character. Type it and a period at the start of a line to end a terminal "
                    "session. Default: ~. \"none\" disables the escape character.")},
            "Runs the command of a task's `action` block inside the running task. Exits with the command's "
            "exit code.",
            {},
            {"action"}},
           run_action}};
}

}  // namespace cli
