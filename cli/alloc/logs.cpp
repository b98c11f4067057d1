// SPDX-License-Identifier: MPL-2.0
#include "cli/call.h"
#include "cli/command.h"
#include "cli/commands.h"
#include "cli/common/alloc_files.h"

namespace cli {
namespace {

using core::model::Allocation;

bool ended(const Allocation& alloc, const std::string& task) {
  const auto states = alloc.task_states.unpack();
  const auto state = states.find(task);
  return alloc.client_terminal() ||
         (state != states.end() && state->second.state == core::model::TaskStatus::dead);
}

core::Result<int> logs(Call& call) {
  TRY(const auto tail, Tail::of(call));
  if (call.has("stdout") && call.has("stderr"))
    return call.misused("-stdout and -stderr cannot be used together");
  TRY(const auto alloc, named_alloc(call));
  auto task = call.words.size() == 2 ? call.word(1) : call.text("task");
  if (task.empty()) {
    TRY(task, only_task(alloc, call.has("verbose")));
  }
  // The log of a task that has ended is complete: there is nothing to follow.
  const bool follow = call.has("f") && !ended(alloc, task);
  const Api::Parameters parameters{{"task", task},
                                   {"type", call.has("stderr") ? "stderr" : "stdout"},
                                   {"follow", follow ? "true" : "false"},
                                   {"origin", tail.tail ? "end" : "start"},
                                   {"offset", std::to_string(tail.tail ? tail.offset() : 0)}};
  FramePrinter printer(call.context.ui, tail, [&] {
    const auto now = find_alloc(call.api, alloc.id.text, false);
    return now.ok() && ended(*now, task);
  });
  auto status = on_node(call.api, alloc.node_id, [&](const Api& agent) {
    return agent.stream("/v1/client/fs/logs/" + path_id(alloc.id.text), parameters,
                        [&](std::string_view bytes) { return printer.take(bytes); });
  });
  if (auto finished = printer.finish(); status.ok()) status = std::move(finished);
  if (!status.ok()) return core::within("Error reading file", std::move(status).error());
  return 0;
}

}  // namespace

Commands alloc_logs_commands() {
  std::vector<Flag> flags{flag("stdout", "Print the task's standard output (the default)."),
                          flag("stderr", "Print the task's standard error."),
                          option("task", "name", "The task, as an alternative to the second argument."),
                          flag("f", "Follow the output until the task ends."),
                          kByJob,
                          kOfGroup,
                          kVerbose};
  flags.insert(flags.end(), Tail::flags().begin(), Tail::flags().end());
  return {
      {{"alloc logs",
        "Prints a task's logs",
        {"allocation", "[task]"},
        flags,
        "Prints what a task wrote to its standard output. The task may be left out when there is only one.",
        {},
        {"logs"}},
       logs}};
}

}  // namespace cli
