// SPDX-License-Identifier: MPL-2.0
#include "agent/features/git/driver.h"

#include <unistd.h>

#include "agent/client/drivers/processes.h"
#include "agent/client/drivers/supervised.h"
#include "agent/client/posix.h"
#include "agent/features/git/stages.h"
#include "core/features/git/jobs.h"

namespace agent::git {
namespace {

constexpr std::int32_t kBuildOomScore = 900;

// The task's own process is root of the node, and a command beside it would be so too.
std::unique_ptr<client::RunningTask> without_commands(std::unique_ptr<client::Supervised> task) {
  task->refuse_commands({core::Errc::denied, "no command can run in a task of the driver git"});
  return task;
}

}  // namespace

GitDriver::GitDriver(net::uv::Loop& loop, client::Launcher& launcher, const std::string& state_dir)
    : loop_(loop), launcher_(launcher), folder_(state_dir + "/" + core::git::kBuildsFolder) {
  if (!client::posix::make_directories(folder_, 0700).ok()) return;
  if (auto opened = client::posix::open_directory(folder_); opened.ok()) open_folder_ = std::move(*opened);
}

bool GitDriver::is_allowed() const {
  return client::posix::exists(folder_ + "/" + core::git::kBuildsAllowedFile);
}

std::string GitDriver::obstacle() {
  if (!is_allowed()) return "not allowed: run `nomad node allow builds` on the node";
  if (::geteuid() != 0) return "the agent must run as root";
  const auto& host = launcher_.host();
  if (!host.limit.empty()) return "builds cannot be limited: " + host.limit;
  if (!host.isolate.empty()) return "builds cannot be isolated: " + host.isolate;
  for (const std::string program : core::git::kBuildPrograms)
    if (!client::posix::exists("/usr/bin/" + program) && !client::posix::exists("/usr/local/bin/" + program))
      return program + " is not installed";
  return {};
}

core::model::DriverInfo GitDriver::fingerprint() {
  core::model::DriverInfo info;
  reported_ = obstacle();
  info.detected = is_allowed();
  info.healthy = reported_.empty();
  info.health_description = info.healthy ? "Healthy" : reported_;
  if (info.healthy) info.attributes["driver.git"] = "1";
  return info;
}

void GitDriver::reload() {
  if (changed_ && obstacle() != reported_) changed_();
}

core::Result<client::Launch> GitDriver::launch_for(const client::TaskSpec& spec) {
  if (const auto why = obstacle(); !why.empty()) return core::Error{core::Errc::denied, why};
  const auto text = core::git::order_in(*spec.alloc->job);
  if (text.empty() || spec.network.name_space.empty())
    return core::Error{core::Errc::denied, "the driver git runs only the jobs of `nomad git follow`"};
  TRY(const auto order, core::git::decode_order(text));
  TRY(const auto secrets, client::paths::exact_path(spec.dirs.place(spec.dirs.secrets)));
  auto launch = client::supervision_of(spec);
  launch.command = "/proc/self/exe";
  launch.args = {"executor",
                 kStagesHelper,
                 text,
                 folder_ + "/" + order.cache,
                 secrets + "/api.sock",
                 spec.network.resolver_file,
                 spec.network.hosts_file};
  launch.env = client::loader_environment();
  for (const auto& [key, value] : spec.env.variables())
    if (key == "NOMAD_TOKEN") launch.env.push_back("NOMAD_TOKEN=" + value);
  launch.task_dir = spec.dirs.control;  // commands are searched there, so no job may write to it
  launch.work_dir = "/";
  launch.network = spec.network.name_space;
  launch.cores = spec.cores;
  launch.cgroup = client::cgroup_name(spec.id);
  launch.limits = client::CgroupLimits{
      .cpu_shares = static_cast<std::uint64_t>(std::max<std::int64_t>(spec.resources.cpu, 2)),
      .memory_bytes = order.memory_mb << 20};
  launch.oom_score_adj = kBuildOomScore;
  return launch;
}

std::unique_ptr<client::RunningTask> GitDriver::start(client::TaskSpec spec, client::Tell tell) {
  auto launch = launch_for(spec);
  if (!launch.ok()) return client::refuse(loop_, spec, launch.error(), true, std::move(tell));
  return without_commands(
      client::Supervised::start(loop_, launcher_, spec.id, std::move(*launch), std::move(tell)));
}

std::unique_ptr<client::RunningTask> GitDriver::attach(client::TaskSpec spec, const core::json::Raw& handle,
                                                       client::Tell tell) {
  return without_commands(client::Supervised::attach(loop_, spec.id, spec.run, spec.dirs.control,
                                                     client::cgroup_name(spec.id), handle, std::move(tell)));
}

}  // namespace agent::git
