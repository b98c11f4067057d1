// SPDX-License-Identifier: MPL-2.0
#include <unistd.h>

#include "cli/alloc/remote_command.h"
#include "cli/call.h"
#include "cli/commands.h"
#include "cli/common/alloc_files.h"

namespace cli {
namespace {

constexpr auto kExecFailing = "failed to exec into task";

core::Result<std::string> task_named(const core::model::Allocation& alloc, const std::string& name,
                                     bool verbose) {
  if (name.empty()) return only_task(alloc, verbose);
  if (alloc.task_resources->contains(name)) return name;
  auto text = "Could not find task named: " + name + ", found:";
  for (const auto& [found, resources] : *alloc.task_resources) text += "\n  * " + plain_word(found);
  return core::Error{core::Errc::invalid, text};
}

std::string json_array(const std::vector<std::string>& words) {
  core::json::Writer w;
  w.begin_array();
  for (const auto& word : words) w.string(word);
  w.end_array();
  return w.take();
}

core::Result<int> exec_in_alloc(Call& call) {
  const auto escape = call.given("e") ? call.text("e") : "~";
  if (escape.size() > 1 && escape != "none") return call.misused("-e takes one character, or \"none\"");
  TRY(const auto alloc, named_alloc(call));
  TRY(const auto task, task_named(alloc, call.text("task"), call.has("verbose")));
  const bool at_terminal = ::isatty(STDIN_FILENO) != 0 && ::isatty(STDOUT_FILENO) != 0;
  const RemoteCommand command{
      .path = "/v1/client/allocation/" + path_id(alloc.id.text) + "/exec",
      .parameters = {{"task", task},
                     {"tty", (call.given("t") ? call.has("t") : at_terminal) ? "true" : "false"},
                     {"command", json_array({call.words.begin() + 1, call.words.end()})}},
      .input = !call.given("i") || call.has("i"),
      .terminal = call.given("t") ? call.has("t") : at_terminal,
      .escape = escape.size() == 1 ? escape[0] : '\0'};
  int code = 0;
  auto status = on_node(call.api, alloc.node_id, [&](const Api& agent) -> core::Status {
    TRY(code, run_remotely(agent, command, call.context.ui));
    return core::ok_status();
  });
  if (!status.ok()) return core::within(kExecFailing, std::move(status).error());
  return code;
}

}  // namespace

Commands alloc_exec_commands() {
  return {{{"alloc exec",
            "Runs a command in a task",
            {"allocation", "command..."},
            {flag("i", "Pass standard input to the command (the default); -i=false turns that off."),
             flag("t", "Allocate a terminal (the default on a terminal); -t=false turns that off."),
             option("task", "name", "The task; may be left out when there is only one."), kByJob, kOfGroup,
             option("e", "character",
                    "The escape character. Type it and a period at the start of a line to end a terminal "
                    "session. Default: ~. \"none\" disables the escape character."),
             kVerbose},
            "Runs a command in a running task, with the task's files, user, resource limits and environment. "
            "Exits with the command's exit code. The command is stopped when the task or 'alloc exec' "
            "ends.\n\nFlags "
            "go before the allocation; everything after it is the command to run.",
            {},
            {"exec"}},
           exec_in_alloc}};
}

}  // namespace cli
