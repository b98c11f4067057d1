// SPDX-License-Identifier: MPL-2.0
// Commands that act on allocations: stop, restart, signal.
#include "cli/call.h"
#include "cli/commands.h"
#include "cli/common/alloc_files.h"

namespace cli {
namespace {

std::string object(std::initializer_list<std::pair<std::string_view, std::string_view>> members) {
  core::json::Writer w;
  w.begin_object();
  for (const auto& [name, value] : members) {
    w.key(name);
    w.string(value);
  }
  w.end_object();
  return w.take();
}

core::Result<int> stop_alloc(Call& call) {
  constexpr auto kFailing = "Error stopping allocation";
  TRY(const auto alloc, find_alloc(call.api, call.word(0), false));
  Api::Parameters how;
  if (call.has("no-shutdown-delay")) how.emplace_back("no_shutdown_delay", "true");
  TRY(const auto reply,
      call.put(kFailing, "/v1/allocation/" + path_id(alloc.id.text) + "/stop", "", std::move(how)));
  TRY(const auto eval, call.evaluation(kFailing, reply));
  return call.follow(eval);
}

// The task may be the second word or a flag.
std::string task_of(const Call& call) { return call.has("task") ? call.text("task") : call.word(1); }

// Asks the allocation's node to act on its tasks.
core::Result<int> ask_node(const Call& call, const std::string& failing, const std::string& what,
                           const std::string& body) {
  TRY(const auto alloc, find_alloc(call.api, call.word(0), false));
  auto done = on_node(call.api, alloc.node_id, [&](const Api& agent) -> core::Status {
    TRY(agent.put("/v1/client/allocation/" + path_id(alloc.id.text) + "/" + what, body));
    return core::ok_status();
  });
  if (!done.ok()) return core::Error{done.error().code, failing + done.error().detail};
  return 0;
}

core::Result<int> restart_alloc(Call& call) {
  if (call.has("all-tasks") && !task_of(call).empty())
    return call.misused("Name a task or give -all-tasks, not both");
  return ask_node(call, "Failed to restart allocation:\n\n", "restart",
                  call.has("all-tasks") ? R"({"AllTasks":true})" : object({{"TaskName", task_of(call)}}));
}

core::Result<int> signal_alloc(Call& call) {
  const auto name = call.has("s") ? call.text("s") : "SIGKILL";
  return ask_node(call, "Error signalling allocation: ", "signal",
                  object({{"Signal", name}, {"Task", task_of(call)}}));
}

}  // namespace

Commands alloc_control_commands() {
  return {{{"alloc restart",
            "Restarts tasks where they run",
            {"allocation", "[task]"},
            {option("task", "name", "The task, as an alternative to the second argument."),
             flag("all-tasks", "Also restart tasks that have ended, such as prestart tasks."), kVerbose},
            "Restarts the allocation's running tasks, or one of them, on the same node."},
           restart_alloc},
          {{"alloc signal",
            "Sends tasks a signal",
            {"allocation", "[task]"},
            {option("s", "signal", "The signal; default SIGKILL."),
             option("task", "name", "The task, as an alternative to the second argument."), kVerbose},
            "Sends a signal to all running tasks of an allocation, or to one task."},
           signal_alloc},
          {{"alloc stop",
            "Stops an allocation and places another",
            {"allocation"},
            {flag("no-shutdown-delay", "Stop at once, without the shutdown delays of group and tasks."),
             flag("detach", "Print the evaluation's id and return."), kVerbose},
            "Stops an allocation. The scheduler places a replacement."},
           stop_alloc}};
}

}  // namespace cli
