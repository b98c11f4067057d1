// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/exec.h"

#include <unistd.h>

#include <algorithm>

#include "agent/client/drivers/capabilities.h"
#include "agent/client/drivers/option_names.h"
#include "agent/client/drivers/supervised.h"
#include "agent/client/executor/cgroup.h"
#include "agent/client/paths/network_files.h"
#include "agent/client/users.h"

namespace agent::client {
namespace {

using core::Errc;
using core::Error;
using core::Result;

constexpr const char* kChroot[] = {
    "/bin", "/etc", "/lib", "/lib32", "/lib64", "/run/resolvconf", "/run/systemd/resolve", "/sbin", "/usr"};
constexpr const char* kUser = "nobody";

// The option is "private" or "host"; empty is the same as not given.
Result<bool> is_private(const TaskConfig& config, const std::string& key, bool fallback, bool may_share) {
  TRY(const auto mode, config.text(key));
  if (mode.empty()) return fallback;
  if (mode == "host" && !may_share)
    return Error{Errc::denied, key + " = \"host\" is not allowed on this node (allowed_modes)"};
  if (mode == "private" || mode == "host") return mode == "private";
  return Error{Errc::invalid, key + " must be \"private\" or \"host\", got \"" + mode + "\""};
}

// The path may be a symbolic link on some systems.
std::string system_path(const std::string& path) {
  const auto real = paths::exact_path({path, ""});
  return real.ok() ? *real : path;
}

// If the task's /etc has no such file, it is mounted as a volume is, for which a mount point is made.
Bind file_in_etc(const std::string& from, const std::string& name,
                 const std::map<std::string, std::string>& shown) {
  for (const auto& [directory, to] : shown)
    if (to == "/etc" && !paths::find({directory, name}, paths::Links::last).ok())
      return {.from = system_path(from), .to = "/etc/" + name, .read_only = true, .exact = true};
  return {from, system_path("/etc/" + name), true};
}

// A task that has the host's /etc also gets what its links for name resolution and certificates lead to.
void show_network_files(const std::map<std::string, std::string>& shown, std::vector<Bind>& out) {
  std::vector<std::string> same;
  for (const auto& [from, to] : shown)
    if (from == to) same.push_back(from);
  if (std::ranges::count(same, "/etc") == 0) return;
  for (const auto& path : paths::network_files_outside(same)) out.push_back({path, path, true});
}

// Adds mounts that cover `file` wherever the directories of the host show it.
void cover(const std::string& file, const std::map<std::string, std::string>& shown, std::vector<Bind>& out) {
  const auto real = paths::exact_path({file, ""});
  if (!real.ok()) return;
  for (const auto& [from, to] : shown) {
    const auto [above, name] = paths::split_last(from);
    const auto directory = paths::exact_path({above, name});  // a link is not mounted
    if (directory.ok() && real->starts_with(*directory + "/"))
      out.push_back({"/dev/null", to + real->substr(directory->size()), true});
  }
}

std::optional<std::string> capability_warning(const TaskSpec& spec, const Launch& launch) {
  const auto add = TaskConfig(*spec.task, spec.env).words("cap_add");
  if (!add.ok() || launch.user->uid == 0) return std::nullopt;
  const auto withheld = withheld_capabilities(launch.isolation->ambient, *add);
  if (withheld.empty()) return std::nullopt;
  return "cap_add has no effect for " + withheld +
         ": a user other than root gets them only if the node's allow_caps names them";
}

CgroupLimits limits_of(const core::model::Resources& resources) {
  CgroupLimits limits;
  const auto bytes = [](std::int64_t mb) {
    return static_cast<std::uint64_t>(std::max<std::int64_t>(mb, 0)) << 20;
  };
  limits.cpu_shares = static_cast<std::uint64_t>(std::max<std::int64_t>(resources.cpu, 0));
  limits.memory_bytes = bytes(std::max(resources.memory_mb, resources.memory_max_mb));
  const bool unlimited = resources.memory_max_mb == core::model::kNoMemoryLimit;
  if (unlimited) limits.memory_bytes = 0;
  if (unlimited || resources.memory_max_mb > resources.memory_mb)
    limits.memory_soft_bytes = bytes(resources.memory_mb);
  return limits;
}

}  // namespace

Exec::Exec(net::uv::Loop& loop, Launcher& launcher, Options options)
    : loop_(loop), launcher_(launcher), options_(std::move(options)) {
  if (options_.chroot_env.empty())
    for (const char* path : kChroot) options_.chroot_env[path] = path;
}

std::string Exec::hindrance() {
  if (::geteuid() != 0) return "Driver must run as root";
  if (find_cgroup_tree().mount_point().empty()) return "Failed to discover cgroup mount point";
  if (const auto nobody = find_user(kUser); !nobody.ok()) return nobody.error().detail;
  const auto& host = launcher_.host();
  if (!host.limit.empty()) return "Tasks cannot be limited: " + host.limit;
  if (!host.isolate.empty()) return "Tasks cannot be isolated: " + host.isolate;
  return "";
}

core::model::DriverInfo Exec::fingerprint() {
  core::model::DriverInfo info;
  const auto why_not = hindrance();
  info.detected = info.healthy = why_not.empty();
  info.health_description = why_not.empty() ? "Healthy" : why_not;
  if (info.healthy) info.attributes["driver.exec"] = "1";
  return info;
}

Result<Isolation> Exec::isolation_of(const TaskSpec& spec) const {
  const TaskConfig config(*spec.task, spec.env);
  Isolation isolation;
  TRY(isolation.root, paths::exact_path(spec.dirs.place(spec.dirs.task)));
  for (const auto& [from, to] : options_.chroot_env) isolation.binds.push_back({from, to, true});
  show_network_files(options_.chroot_env, isolation.binds);
  for (const auto& file : options_.hidden) cover(file, options_.chroot_env, isolation.binds);
  TRY(const auto shared, paths::exact_path(spec.dirs.place(spec.dirs.shared)));
  isolation.binds.push_back(
      {.from = shared, .to = "/alloc", .read_only = false, .exact = true, .devices = false});
  if (!spec.network.resolver_file.empty())
    isolation.binds.push_back(file_in_etc(spec.network.resolver_file, "resolv.conf", options_.chroot_env));
  if (!spec.network.hosts_file.empty())
    isolation.binds.push_back(file_in_etc(spec.network.hosts_file, "hosts", options_.chroot_env));
  for (const auto& volume : spec.volumes) {
    const auto from = paths::exact_path(volume.place(), paths::Links::follow);
    if (!from.ok()) return core::within("volume at " + volume.to, from.error());
    isolation.binds.push_back({.from = *from, .to = volume.to, .read_only = volume.read_only, .exact = true});
  }
  TRY(isolation.private_pids, is_private(config, "pid_mode", options_.private_pids, options_.host_pids));
  TRY(isolation.private_ipc, is_private(config, "ipc_mode", options_.private_ipc, options_.host_ipc));
  TRY(const auto add, config.words("cap_add"));
  TRY(const auto drop, config.words("cap_drop"));
  TRY(isolation.capabilities, capability_set(options_.allowed_capabilities, add, drop));
  TRY(isolation.ambient, ambient_capabilities(isolation.capabilities, options_.allowed_capabilities, add));
  return isolation;
}

Result<Launch> Exec::isolated_launch(const TaskSpec& spec) const {
  const TaskConfig config(*spec.task, spec.env);
  TRY(config.only(option_names(name())));
  TRY(check_user(spec, options_.denied_users));
  TRY(auto what, program(spec));
  TRY(auto launch, launch_of(spec, std::move(what)));
  if (!launch.user) {
    TRY(launch.user, find_user(kUser));
  }
  TRY(check_ids(launch, options_.denied_ids));
  TRY(launch.isolation, isolation_of(spec));
  launch.task_dir = "/";
  launch.cgroup = cgroup_name(spec.id);
  launch.limits = limits_of(spec.resources);
  TRY(adapt(spec, launch));
  return launch;
}

std::unique_ptr<RunningTask> Exec::start(TaskSpec spec, Tell tell) {
  if (const auto info = fingerprint(); !info.detected)
    return refuse(loop_, spec, Error{Errc::unsupported, info.health_description}, false, std::move(tell));
  auto launch = isolated_launch(spec);
  if (!launch.ok()) return refuse(loop_, spec, launch.error(), true, std::move(tell));
  if (auto warning = capability_warning(spec, *launch))
    loop_.defer(
        [tell, remark = core::client::TaskRemark{spec.id, "Driver", std::move(*warning)}] { tell(remark); });
  return Supervised::start(loop_, launcher_, spec.id, std::move(*launch), std::move(tell));
}

std::unique_ptr<RunningTask> Exec::attach(TaskSpec spec, const core::json::Raw& handle, Tell tell) {
  return Supervised::attach(loop_, spec.id, spec.run, spec.dirs.control, cgroup_name(spec.id), handle,
                            std::move(tell));
}

}  // namespace agent::client
