// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/raw_exec.h"

#include <unistd.h>

#include "agent/client/drivers/option_names.h"
#include "agent/client/drivers/processes.h"
#include "agent/client/drivers/supervised.h"
#include "agent/client/users.h"

namespace agent::client {

using core::Errc;
using core::Error;

RawExec::RawExec(net::uv::Loop& loop, Launcher& launcher, Options options)
    : loop_(loop), launcher_(launcher), options_(options) {}

bool RawExec::gathers() const {
  return !options_.no_cgroups && ::geteuid() == 0 && launcher_.host().gather.empty();
}

core::model::DriverInfo RawExec::fingerprint() {
  core::model::DriverInfo info;
  info.detected = info.healthy = options_.enabled;
  info.health_description = options_.enabled ? "Healthy" : "disabled";
  if (!options_.enabled) return info;
  info.attributes["driver.raw_exec"] = "1";
  if (::geteuid() == 0 && !options_.no_cgroups && !gathers())
    info.health_description = "Healthy, but tasks run without control groups: " + launcher_.host().gather;
  return info;
}

std::string RawExec::group_of(const TaskSpec& spec) const {
  return gathers() ? cgroup_name(spec.id) : std::string();
}

std::unique_ptr<RunningTask> RawExec::start(TaskSpec spec, Tell tell) {
  if (!options_.enabled)
    return refuse(loop_, spec, Error{Errc::unsupported, "raw_exec is disabled"}, false, std::move(tell));
  const TaskConfig config(*spec.task, spec.env);
  auto known = config.only(option_names(name()));
  if (known.ok()) known = check_user(spec, options_.denied_users);
  auto program = known.ok() ? program_of(spec, name()) : core::Result<Program>(known.error());
  auto launch = program.ok() ? launch_of(spec, std::move(*program)) : core::Result<Launch>(program.error());
  if (!launch.ok()) return refuse(loop_, spec, launch.error(), true, std::move(tell));
  if (const auto allowed = check_ids(*launch, options_.denied_ids); !allowed.ok())
    return refuse(loop_, spec, allowed.error(), true, std::move(tell));
  const auto score = config.number("oom_score_adj", 0);
  if (!score.ok()) return refuse(loop_, spec, score.error(), true, std::move(tell));
  if (*score < 0 || *score > 1000)
    return refuse(loop_, spec, Error{Errc::invalid, "oom_score_adj must be from 0 to 1000"}, true,
                  std::move(tell));
  launch->oom_score_adj = static_cast<std::int32_t>(*score);
  launch->cgroup = group_of(spec);
  const auto user = launch->user;
  auto task = Supervised::start(loop_, launcher_, spec.id, std::move(*launch), std::move(tell));
  task->run_commands_as(user);
  return task;
}

std::unique_ptr<RunningTask> RawExec::attach(TaskSpec spec, const core::json::Raw& handle, Tell tell) {
  auto task = Supervised::attach(loop_, spec.id, spec.run, spec.dirs.control, group_of(spec), handle,
                                 std::move(tell));
  if (const auto name = spec.env.replace(spec.task->user); !name.empty()) {
    auto user = find_user(name);
    user.ok() ? task->run_commands_as(std::move(*user)) : task->refuse_commands(user.error());
  }
  return task;
}

}  // namespace agent::client
