// SPDX-License-Identifier: MPL-2.0
// Shared by raw_exec and exec: turns a task's specification into the Launch for its supervisor.
#pragma once

#include "agent/client/driver.h"
#include "agent/client/drivers/task_config.h"
#include "agent/client/executor/wire.h"
#include "core/container/denied_ids.h"
#include "net/uv/loop.h"

namespace agent::client {

// The program that a task runs; see find_command() for how it is found.
struct Program {
  std::string command;
  std::vector<std::string> args;
};
// Reads `command` and `args` from the task's configuration. Error texts name the driver: "missing command for
// exec driver".
core::Result<Program> program_of(const TaskSpec& spec, std::string_view driver);
// Sets what every supervisor needs: the run, its directories, and the logs.
Launch supervision_of(const TaskSpec& spec);
// Sets program, environment, logs and user. Isolation and limits are set by the driver.
core::Result<Launch> launch_of(const TaskSpec& spec, Program program);
// Errc::denied if the task's user is one of `denied`, whether given by name or by number.
core::Status check_user(const TaskSpec& spec, const std::vector<std::string>& denied);
// Errc::denied if the process would have one of the ids. Without a user it has those of the agent.
core::Status check_ids(const Launch& launch, const core::container::DeniedIds& denied);
// The name of a task's control group below "nomad/".
std::string cgroup_name(const core::client::TaskId& id);
// For a task that does not run: reports `answer` after the caller has returned.
std::unique_ptr<RunningTask> not_running(net::uv::Loop& loop, core::client::Input answer, Tell tell);
// The same with TaskStartFailed. `invalid`: the task's specification is wrong.
std::unique_ptr<RunningTask> refuse(net::uv::Loop& loop, const TaskSpec& spec, core::Error error,
                                    bool invalid, Tell tell);

}  // namespace agent::client
