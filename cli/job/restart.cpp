// SPDX-License-Identifier: MPL-2.0
// `job restart`: restarts a job's allocations in batches, each once the one before runs again.
#include <algorithm>
#include <map>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "cli/call.h"
#include "cli/command.h"
#include "cli/commands.h"
#include "cli/common/alloc_files.h"
#include "cli/common/alloc_stub.h"
#include "cli/common/pause.h"
#include "core/base/text/integer.h"
#include "core/model/job/job.h"

namespace cli {
namespace {

using core::model::Allocation;

core::Result<std::size_t> batch_size(const Call& call, std::size_t allocs) {
  if (!call.has("batch-size")) return std::size_t{1};
  auto text = call.text("batch-size");
  const bool percent = text.ends_with('%');
  if (percent) text.pop_back();
  const auto size = core::parse_integer<std::uint32_t>(text);
  if (!size || *size == 0 || (percent && *size > 100))
    return call.misused("-batch-size must be a count or a percentage, as in 3 or 25%");
  return percent ? (allocs * *size + 99) / 100 : std::size_t{*size};
}

core::Result<core::Duration> batch_wait(const Call& call) {
  if (!call.has("batch-wait")) return core::Duration::zero();
  const auto wait = core::parse_duration(call.text("batch-wait"));
  if (!wait.ok() || *wait < core::Duration::zero())
    return call.misused("-batch-wait must be a duration, as in 10s");
  return *wait;
}

template <class Names>
bool is_named(const Names& names, const std::string& name) {
  return names.empty() || std::find(names.begin(), names.end(), name) != names.end();
}

// The running allocations of the named groups.
core::Result<std::vector<AllocStub>> running_allocs(const Call& call, const std::string& job) {
  TRY(auto allocs, call.read<std::vector<AllocStub>>("Error retrieving allocations",
                                                     "/v1/job/" + path_id(job) + "/allocations"));
  std::erase_if(allocs, [&](const AllocStub& alloc) {
    return alloc.client_status != "running" || alloc.desired_status != "run" ||
           !is_named(call.all("group"), alloc.task_group);
  });
  return allocs;
}

// Tasks that run and were named, with the time when they started.
std::map<std::string, core::Timestamp> running_tasks(const Call& call, const Allocation& alloc) {
  std::map<std::string, core::Timestamp> out;
  for (const auto& [name, state] : alloc.task_states.unpack())
    if (state.state == core::model::TaskStatus::running && is_named(call.all("task"), name))
      out[name] = state.started_at;
  return out;
}

core::Status restart_tasks_of(const Call& call, const Allocation& alloc,
                              const std::map<std::string, core::Timestamp>& tasks) {
  return on_node(call.api, alloc.node_id, [&](const Api& agent) -> core::Status {
    if (call.has("all-tasks")) {
      TRY(agent.put("/v1/client/allocation/" + path_id(alloc.id.text) + "/restart", R"({"AllTasks":true})"));
      return core::ok_status();
    }
    for (const auto& [name, started] : tasks)
      TRY(agent.put("/v1/client/allocation/" + path_id(alloc.id.text) + "/restart",
                    "{\"TaskName\":" + core::to_json(name) + "}"));
    return core::ok_status();
  });
}

// Reads the allocation until `done` holds for it.
template <class Done>
core::Result<Allocation> await_alloc(const Call& call, const core::AllocId& id, Done done) {
  std::uint64_t index = 0;
  for (;;) {
    Api::Parameters wait;
    if (index > 0) wait = {{"index", std::to_string(index)}, {"wait", "1m"}};
    TRY(const auto reply,
        call.get("Error querying allocation", "/v1/allocation/" + path_id(id.text), std::move(wait)));
    Allocation alloc;
    TRY(core::decode(reply.body.root(), alloc));
    if (done(alloc)) return alloc;
    index = reply.index;
  }
}

core::Error stopped(const Call& call, const core::AllocId& id) {
  return {core::Errc::rejected, "allocation \"" + call.id(id.text) + "\" stopped"};
}

// Waits until these tasks have started since.
core::Status await_start(const Call& call, const core::AllocId& id,
                         const std::map<std::string, core::Timestamp>& before) {
  const auto all_began = [&](const Allocation& alloc) {
    const auto now = running_tasks(call, alloc);
    return std::all_of(before.begin(), before.end(), [&](const auto& task) {
      const auto found = now.find(task.first);
      return found != now.end() && found->second != task.second;
    });
  };
  TRY(const auto alloc,
      await_alloc(call, id, [&](const Allocation& now) { return now.client_terminal() || all_began(now); }));
  return alloc.client_terminal() ? core::Status(stopped(call, id)) : core::ok_status();
}

// Waits until the allocation has a replacement that runs.
core::Status await_replacement(const Call& call, const core::AllocId& id) {
  TRY(const auto before,
      await_alloc(call, id, [](const Allocation& now) { return !now.next_allocation->empty(); }));
  TRY(const auto after, await_alloc(call, *before.next_allocation, [](const Allocation& now) {
        return now.client_terminal() || now.client_status == core::model::ClientStatus::running;
      }));
  return after.client_terminal() ? core::Status(stopped(call, after.id)) : core::ok_status();
}

// The number of allocations in which something was restarted.
core::Result<std::size_t> restart_batch(const Call& call, std::span<const AllocStub> batch) {
  std::vector<std::pair<core::AllocId, std::map<std::string, core::Timestamp>>> restarted;
  for (const auto& stub : batch) {
    TRY(const auto alloc, find_alloc(call.api, stub.id.text, false));
    auto tasks = running_tasks(call, alloc);
    if (tasks.empty()) continue;
    call.say("    " + absolute_time(call.context.now()) + ": Restarting running tasks in allocation \"" +
             call.id(stub.id.text) + "\" for group \"" + stub.task_group + "\"");
    TRY(restart_tasks_of(call, alloc, tasks));
    restarted.emplace_back(stub.id, std::move(tasks));
  }
  for (const auto& [id, tasks] : restarted) TRY(await_start(call, id, tasks));
  return restarted.size();
}

core::Result<std::size_t> reschedule_batch(const Call& call, std::span<const AllocStub> batch) {
  Api::Parameters how;
  if (call.has("no-shutdown-delay")) how.emplace_back("no_shutdown_delay", "true");
  for (const auto& stub : batch) {
    call.say("    " + absolute_time(call.context.now()) + ": Rescheduling allocation \"" +
             call.id(stub.id.text) + "\" for group \"" + stub.task_group + "\"");
    TRY(call.put("Error stopping allocation", "/v1/allocation/" + path_id(stub.id.text) + "/stop", "", how));
  }
  for (const auto& stub : batch) TRY(await_replacement(call, stub.id));
  return batch.size();
}

core::Result<int> restart_job(Call& call) {
  TRY(const auto id, call.resolve("Error querying job", kJobs));
  if (call.has("reschedule") && (call.has("task") || call.has("all-tasks")))
    return call.misused(
        "-reschedule replaces whole allocations, not single tasks: remove -task and -all-tasks");
  if (call.has("task") && call.has("all-tasks"))
    return call.misused("Name tasks with -task or give -all-tasks, not both");
  if (call.has("reschedule")) {
    TRY(const auto job, call.read<core::model::Job>("Error querying job", "/v1/job/" + path_id(id)));
    if (job.type == core::model::JobType::sysbatch)
      return core::Error{core::Errc::rejected,
                         "Jobs of type \"sysbatch\" are not allowed to be rescheduled."};
  }
  TRY(const auto allocs, running_allocs(call, id));
  if (allocs.empty()) return call.out("No allocations to restart"), 0;
  TRY(const auto size, batch_size(call, allocs.size()));
  TRY(const auto wait, batch_wait(call));
  call.say("==> " + absolute_time(call.context.now()) + ": Restarting " + std::to_string(allocs.size()) +
           " allocation" + (allocs.size() == 1 ? "" : "s"));
  const std::span<const AllocStub> all(allocs);
  std::size_t restarted = 0;
  for (std::size_t at = 0; at < all.size(); at += size) {
    if (at > 0) pause_for(wait);
    const auto batch = all.subspan(at, std::min(size, all.size() - at));
    auto done = call.has("reschedule") ? reschedule_batch(call, batch) : restart_batch(call, batch);
    if (!done.ok()) return core::within("Error restarting job", std::move(done).error());
    restarted += *done;
  }
  if (restarted == 0) return call.out("No tasks to restart"), 0;
  call.say("==> " + absolute_time(call.context.now()) +
           ": Job restart finished\n\nJob restarted successfully!");
  return 0;
}

}  // namespace

Commands job_restart_commands() {
  return {{{"job restart",
            "Restarts the tasks of a job where they run",
            {"job"},
            {option("group", "name", "Only allocations of this group; may be repeated."),
             option("task", "name", "Only this task; may be repeated."),
             flag("all-tasks", "Also restart tasks that have ended, such as prestart tasks."),
             option("batch-size", "n",
                    "The number of allocations in a batch, or a percentage such as 25%. Default: 1."),
             option("batch-wait", "duration", "Pause between batches."),
             flag("reschedule", "Stop the allocations and place others, instead of restarting their tasks."),
             flag("no-shutdown-delay", "With -reschedule: stop at once, without shutdown delays."), kVerbose,
             unused("yes", "", "the command never asks for confirmation"),
             unused("on-error", "action", "the command always stops at the first error")},
            "Restarts the running tasks of a job's allocations, in batches. A batch begins when the tasks of "
            "the previous batch run again."},
           restart_job}};
}

}  // namespace cli
