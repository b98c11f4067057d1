// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/oci/plan.h"

#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#include <algorithm>
#include <vector>

#include "agent/client/drivers/capabilities.h"
#include "agent/client/drivers/oci/images/process.h"
#include "agent/client/drivers/oci/runtime.h"
#include "agent/client/executor/cgroup.h"
#include "agent/client/posix.h"
#include "core/base/limits.h"
#include "core/oci/seccomp.h"

namespace agent::client::oci {
namespace {

using core::oci::Plan;

// Links to directories are not followed, and the file systems that a container has of its own are left out.
void add_devices(const core::oci::DeviceRequest& asked, bool named, std::vector<core::oci::Device>& out) {
  struct stat info {};
  if ((named ? ::stat(asked.on_host.c_str(), &info) : ::lstat(asked.on_host.c_str(), &info)) != 0) return;
  if (S_ISCHR(info.st_mode) || S_ISBLK(info.st_mode))
    out.push_back({asked.in_container, S_ISCHR(info.st_mode) ? "c" : "b", major(info.st_rdev),
                   minor(info.st_rdev), info.st_mode & 0777, info.st_uid, info.st_gid, asked.permissions});
  if (!S_ISDIR(info.st_mode) || !(asked.on_host + "/").starts_with("/dev/")) return;
  for (const auto& name : posix::list(asked.on_host))
    if (name != "pts" && name != "shm" && name != "mqueue" && name != "console" && name != "ptmx")
      add_devices({asked.on_host + "/" + name, asked.in_container + "/" + name, asked.permissions}, false,
                  out);
}

core::Status plan_devices(Plan& plan) {
  const auto& host = plan.request.host;
  if (host.privileged) add_devices({"/dev", "/dev", "rwm"}, true, plan.devices);
  for (auto asked : host.devices) {
    if (asked.in_container.empty()) asked.in_container = asked.on_host;
    if (asked.permissions.empty()) asked.permissions = "rwm";
    std::erase_if(plan.devices, [&](const auto& device) { return device.path == asked.in_container; });
    const auto before = plan.devices.size();
    add_devices(asked, true, plan.devices);
    if (plan.devices.size() == before)
      return core::invalid(core::quoted(asked.on_host) + " is not a device on this node");
  }
  return core::ok_status();
}

core::Status plan_seccomp(Plan& plan) {
  TRY(const auto security, core::oci::security_options(plan.request.host));
  if (security.seccomp ? *security.seccomp == "unconfined" : plan.request.host.privileged)
    return core::ok_status();
  TRY(const auto profile,
      security.seccomp ? core::Result<std::string>(*security.seccomp) : posix::read_file(kSeccompProfile));
  TRY(plan.seccomp, core::oci::seccomp_for_runtime(
                        profile, {images::architecture(), plan.capabilities, !security.seccomp}));
  return core::ok_status();
}

core::Status plan_mounts(Plan& plan, const std::string& etc) {
  const auto& host = plan.request.host;
  TRY(plan.mounts, core::oci::mounts_of(host, plan.image));
  const auto add = [&](const std::string& source, const std::string& target, bool read_only) {
    if (std::ranges::count(plan.mounts, target, &core::oci::Mount::target) == 0)
      plan.mounts.push_back({"bind", source, target, {"rbind", "rprivate", read_only ? "ro" : "rw"}});
  };
  for (const std::string name : {"/hostname", "/hosts", "/resolv.conf"})
    add(etc + name, "/etc" + name, host.read_only_root);
  if (!host.init) return core::ok_status();
  TRY(const auto init, find_init());
  add(init, core::oci::kInitPath, true);
  return core::ok_status();
}

void plan_limits(Plan& plan) {
  const auto& tree = find_cgroup_tree();
  const auto memory = tree.legacy.find("memory");
  plan.unified_cgroups = tree.v2();
  plan.limits_swap = tree.v2() ? posix::exists(tree.unified + "/nomad/memory.swap.max")
                               : memory != tree.legacy.end() &&
                                     posix::exists(memory->second + "/memory.memsw.limit_in_bytes");
  rlimit files{};
  ::getrlimit(RLIMIT_NOFILE, &files);
  plan.open_files = std::min(files.rlim_max, core::limits::kContainerOpenFilesMax);
}

}  // namespace

core::Result<Plan> make_plan(const std::string& body, const core::oci::ImageConfig& image,
                             const std::string& cgroup, const std::string& etc) {
  Plan plan;
  TRY(plan.request, core::from_json<core::oci::Request>(body, {.bytes = body.size()}));
  auto& host = plan.request.host;
  plan.image = image;
  plan.cgroup = "/nomad/" + cgroup;
  if (host.network_mode == "none") host.sysctls.try_emplace("net.ipv4.ip_unprivileged_port_start", "0");
  TRY(plan.capabilities, host.privileged ? container_capabilities({"ALL"}, {})
                                         : container_capabilities(host.cap_add, host.cap_drop));
  TRY(plan_mounts(plan, etc));
  TRY(plan_devices(plan));
  TRY(plan_seccomp(plan));
  plan_limits(plan);
  return plan;
}

}  // namespace agent::client::oci
