// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/processes.h"

#include <unistd.h>

#include <csignal>

#include "agent/client/drivers/supervised.h"
#include "agent/client/users.h"
#include "core/base/text/ascii.h"
#include "core/model/job/properties.h"
#include "net/uv/loop.h"

namespace agent::client {
namespace {

using core::Errc;
using core::Error;

class NotRunning final : public RunningTask {
 public:
  NotRunning(net::uv::Loop& loop, core::client::Input answer, Tell tell)
      : later_(loop, [answer = std::move(answer), tell = std::move(tell)] {
          const auto say = tell;
          say(answer);
        }) {
    later_.schedule();
  }
  void kill(int, core::Duration) override {}
  core::Status signal(int) override { return Error{Errc::not_found, "task is not running"}; }
  ReadUse use() const override { return nullptr; }

 private:
  net::uv::Deferred later_;
};

// Arguments end at the first zero byte, so anything after it would be lost.
core::Status whole(const std::string& text, const std::string& what) {
  if (text.find('\0') == std::string::npos) return core::ok_status();
  return Error{Errc::invalid, what + " contains a zero byte, which cannot be passed to a program"};
}

core::Status whole(const Launch& launch) {
  TRY(whole(launch.command, "the command"));
  for (std::size_t i = 0; i < launch.args.size(); ++i)
    TRY(whole(launch.args[i], "argument " + std::to_string(i + 1)));
  for (const auto& entry : launch.env)
    TRY(whole(entry, "environment variable \"" +
                         entry.substr(0, entry.find_first_of(std::string_view("=\0", 2))) + "\""));
  return core::ok_status();
}

}  // namespace

core::Result<Program> program_of(const TaskSpec& spec, std::string_view driver) {
  const TaskConfig config(*spec.task, spec.env);
  Program program;
  TRY(program.command, config.text("command"));
  if (program.command.empty())
    return Error{Errc::invalid, "missing command for " + std::string(driver) + " driver"};
  TRY(program.args, config.words("args"));
  return program;
}

Launch supervision_of(const TaskSpec& spec) {
  Launch launch;
  launch.run = spec.run;
  launch.control_dir = spec.dirs.control;
  launch.alloc_dir = spec.dirs.alloc();
  launch.logs_dir = spec.dirs.logs;
  launch.log_name = spec.task->name;
  const auto logs = spec.task->log_config.value_or(core::model::LogConfig{});
  launch.log_files_max = static_cast<std::uint32_t>(std::max<std::int64_t>(logs.max_files, 1));
  if (logs.disabled.value_or(false)) launch.log_files_max = 0;
  launch.log_file_bytes_max = static_cast<std::uint64_t>(std::max<std::int64_t>(logs.max_file_size_mb, 1))
                              << 20;
  launch.end_with(ending_of(spec.stop));
  if (const auto lease = spec.current_lease()) {
    launch.lease_ends_ns = static_cast<std::uint64_t>(lease->ends.time_since_epoch().count());
    launch.lease_grace_ns = static_cast<std::uint64_t>(lease->grace.count());
  }
  return launch;
}

core::Result<Launch> launch_of(const TaskSpec& spec, Program program) {
  auto launch = supervision_of(spec);
  launch.command = std::move(program.command);
  launch.args = std::move(program.args);
  for (const auto& [name, value] : spec.env.variables()) launch.env.push_back(name + "=" + value);
  TRY(whole(launch));
  launch.task_dir = spec.dirs.task;
  const TaskConfig config(*spec.task, spec.env);
  TRY(launch.work_dir, config.text("work_dir"));
  if (!launch.work_dir.empty() && launch.work_dir[0] != '/')
    return Error{Errc::invalid,
                 "work_dir must be absolute but got relative path \"" + launch.work_dir + "\""};
  TRY(whole(launch.work_dir, "work_dir"));
  launch.network = spec.network.name_space;
  launch.hostname = spec.network.hostname;
  launch.cores = spec.cores;
  const auto user = spec.env.replace(spec.task->user);
  if (!user.empty()) {
    TRY(whole(user, "the user's name"));
    TRY(launch.user, find_user(user));
    if (launch.user->uid == ::geteuid() && ::geteuid() != 0) launch.user.reset();  // no change needed
  }
  return launch;
}

core::Status check_user(const TaskSpec& spec, const std::vector<std::string>& denied) {
  const auto name = spec.env.replace(spec.task->user);
  if (name.empty() || denied.empty()) return core::ok_status();
  // Containers take "user:group". An engine reads "+0" as 0, and may take root if the user is left out.
  const auto user_part = core::ascii::trim(std::string_view(name).substr(0, name.find(':')), "+- ");
  const auto asked = find_user(user_part.empty() ? "0" : std::string(user_part));
  for (const auto& user : denied) {
    const auto known = find_user(user);
    if (user == name || (asked.ok() && known.ok() && asked->uid == known->uid))
      return Error{Errc::denied, "running as user \"" + name + "\" is disallowed"};
  }
  return core::ok_status();
}

core::Status check_ids(const Launch& launch, const core::container::DeniedIds& denied) {
  auto user = launch.user.value_or(Identity{::geteuid(), ::getegid(), {}});
  if (!launch.user) {
    user.groups.resize(static_cast<std::size_t>(std::max(::getgroups(0, nullptr), 0)));
    if (::getgroups(static_cast<int>(user.groups.size()), user.groups.data()) < 0) user.groups.clear();
  }
  user.groups.push_back(user.gid);
  return denied.check(user.uid, user.groups);
}

std::string cgroup_name(const core::client::TaskId& id) {
  auto name = id.alloc.text + "." + id.task;
  for (auto& c : name)
    if (c == '/' || c == ' ' || c == '\n') c = '_';
  return name;
}

std::unique_ptr<RunningTask> not_running(net::uv::Loop& loop, core::client::Input answer, Tell tell) {
  return std::make_unique<NotRunning>(loop, std::move(answer), std::move(tell));
}

std::unique_ptr<RunningTask> refuse(net::uv::Loop& loop, const TaskSpec& spec, Error error, bool invalid,
                                    Tell tell) {
  return not_running(loop, core::client::TaskStartFailed{spec.id, spec.run, std::move(error), invalid, false},
                     std::move(tell));
}

}  // namespace agent::client
