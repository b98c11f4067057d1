// SPDX-License-Identifier: MPL-2.0
#include "core/oci/runtime_config.h"

#include <algorithm>

#include "core/base/json_members.h"

namespace core::oci {
namespace {

constexpr const char* kUsualPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
constexpr std::int64_t kUsualShmBytes = 64 << 20;

Result<Texts> arguments_of(const Plan& plan) {
  const auto& asked = plan.request;
  auto out = asked.entrypoint.empty() ? plan.image.entrypoint : asked.entrypoint;
  const auto& command = asked.cmd.empty() && asked.entrypoint.empty() ? plan.image.cmd : asked.cmd;
  if (out == Texts{""}) out.clear();
  out.insert(out.end(), command.begin(), command.end());
  if (out.empty()) return invalid("neither the task nor its image names a command");
  if (asked.host.init && asked.host.pid_mode != "host") out.insert(out.begin(), {kInitPath, "--"});
  return out;
}

Texts environment_of(const Plan& plan, const User& user) {
  std::map<std::string, std::string> all{{"PATH", kUsualPath}, {"HOSTNAME", plan.request.hostname}};
  if (plan.request.tty) all["TERM"] = "xterm";
  for (const auto* list : {&plan.image.env, &plan.request.env})
    for (const auto& entry : *list)
      if (const auto equals = entry.find('='); equals != std::string::npos && equals > 0)
        all[entry.substr(0, equals)] = entry.substr(equals + 1);
  if (all["HOME"].empty()) all["HOME"] = user.home;
  Texts out;
  for (const auto& [name, value] : all) out.push_back(name + "=" + value);
  return out;
}

void write_rlimits(json::Writer& w, const Plan& plan) {
  const auto files = static_cast<std::int64_t>(plan.open_files);
  std::map<std::string, Ulimit> all{{"NOFILE", {"", files, files}}};
  for (auto one : plan.request.host.ulimits) {
    for (auto& c : one.name) c = static_cast<char>(std::toupper(static_cast<unsigned char>(c)));
    all[one.name] = one;
  }
  const auto limit = [](std::int64_t given) {
    return given < 0 ? UINT64_MAX : static_cast<std::uint64_t>(given);
  };
  w.begin_array();
  for (const auto& [name, one] : all)
    JsonMembers(w).add("type", "RLIMIT_" + name).add("soft", limit(one.soft)).add("hard", limit(one.hard));
  w.end_array();
}

Status write_process(json::Writer& w, const Plan& plan, const SecurityOptions& security,
                     const UserFiles& files) {
  const auto& asked = plan.request;
  TRY(const auto arguments, arguments_of(plan));
  TRY(const auto user,
      resolve_user(asked.user.empty() ? plan.image.user : asked.user, asked.host.groups, files));
  if (!asked.working_dir.empty() && !asked.working_dir.starts_with('/'))
    return invalid("work_dir must be an absolute path");
  const auto& directory = asked.working_dir.empty() ? plan.image.working_dir : asked.working_dir;
  JsonMembers out(w);
  out.add("terminal", asked.tty).add("args", arguments).add("env", environment_of(plan, user));
  out.add("cwd", directory.starts_with('/') ? directory : "/" + directory);
  JsonMembers(out.under("user")).add("uid", user.uid).add("gid", user.gid).add("additionalGids", user.groups);
  JsonMembers(out.under("capabilities"))
      .add("bounding", plan.capabilities)
      .add("effective", plan.capabilities)
      .add("permitted", plan.capabilities);
  write_rlimits(out.under("rlimits"), plan);
  out.add("noNewPrivileges", security.no_new_privileges).add("oomScoreAdj", asked.host.oom_score_adj);
  if (!security.apparmor.empty()) out.add("apparmorProfile", security.apparmor);
  return ok_status();
}

std::vector<Mount> kernel_mounts(const HostConfig& host) {
  const std::string access = host.privileged ? "rw" : "ro";
  const auto shm = "size=" + std::to_string(host.shm_size > 0 ? host.shm_size : kUsualShmBytes);
  const bool shared = host.ipc_mode == "host";
  std::vector<Mount> out{{"proc", "proc", "/proc", {"nosuid", "noexec", "nodev"}},
                         {"tmpfs", "tmpfs", "/dev", {"nosuid", "strictatime", "mode=755", "size=65536k"}},
                         {"devpts",
                          "devpts",
                          "/dev/pts",
                          {"nosuid", "noexec", "newinstance", "ptmxmode=0666", "mode=0620", "gid=5"}},
                         {"sysfs", "sysfs", "/sys", {"nosuid", "noexec", "nodev", access}},
                         {"cgroup", "cgroup", "/sys/fs/cgroup", {"nosuid", "noexec", "nodev", access}},
                         {"mqueue", "mqueue", "/dev/mqueue", {"nosuid", "noexec", "nodev"}}};
  if (shared) out.push_back({"bind", "/dev/shm", "/dev/shm", {"rbind", "rprivate"}});
  if (!shared && host.ipc_mode != "none")
    out.push_back({"tmpfs", "shm", "/dev/shm", {"nosuid", "noexec", "nodev", "mode=1777", shm}});
  return out;
}

void write_mounts(json::Writer& w, const Plan& plan) {
  auto all = kernel_mounts(plan.request.host);
  for (const auto& own : plan.mounts)
    std::erase_if(all, [&](const Mount& usual) {
      return usual.target == own.target || (own.target == "/dev" && usual.target.starts_with("/dev/"));
    });
  all.insert(all.end(), plan.mounts.begin(), plan.mounts.end());
  w.begin_array();
  for (const auto& mount : all)
    JsonMembers(w)
        .add("destination", mount.target)
        .add("type", mount.type)
        .add("source", mount.source)
        .add("options", mount.options);
  w.end_array();
}

void write_namespaces(json::Writer& w, const Plan& plan) {
  const auto& host = plan.request.host;
  const auto usual_cgroups = plan.unified_cgroups ? "private" : "host";
  const std::pair<std::string, std::string> modes[] = {
      {"mount", ""},
      {"pid", host.pid_mode},
      {"ipc", host.ipc_mode},
      {"uts", host.uts_mode},
      {"network", host.network_mode},
      {"cgroup", host.cgroupns_mode.empty() ? usual_cgroups : host.cgroupns_mode}};
  w.begin_array();
  for (const auto& [type, mode] : modes) {
    if (mode == "host") continue;
    JsonMembers one(w);
    one.add("type", type);
    if (mode.starts_with("ns:")) one.add("path", mode.substr(3));
  }
  w.end_array();
}

// The runtime adds the devices that every container has.
void write_resources(json::Writer& w, const Plan& plan) {
  const auto& host = plan.request.host;
  JsonMembers out(w);
  out.under("devices").begin_array();
  JsonMembers(w).add("allow", host.privileged).text("access", "rwm");
  for (const auto& device : plan.devices)
    if (!host.privileged)
      JsonMembers(w)
          .add("allow", true)
          .add("type", device.type)
          .add("major", device.major)
          .add("minor", device.minor)
          .add("access", device.access);
  w.end_array();
  {
    JsonMembers memory(out.under("memory"));
    if (host.memory > 0) memory.add("limit", host.memory);
    if (host.memory > 0 && plan.limits_swap) memory.add("swap", host.memory);
    if (host.memory_reservation > 0) memory.add("reservation", host.memory_reservation);
  }
  {
    JsonMembers cpu(out.under("cpu"));
    cpu.add("shares", host.cpu_shares);
    if (host.cpu_quota > 0) cpu.add("quota", host.cpu_quota).add("period", host.cpu_period);
    if (!host.cpuset.empty()) cpu.add("cpus", host.cpuset);
  }
  if (host.pids_limit > 0) JsonMembers(out.under("pids")).add("limit", host.pids_limit);
}

// A sysctl outside the container's namespaces would change the node.
Status check_sysctl(const std::string& name, const HostConfig& host) {
  const bool of_ipc = name.starts_with("kernel.msg") || name.starts_with("kernel.shm") ||
                      name == "kernel.sem" || name.starts_with("fs.mqueue.");
  const bool own = (of_ipc && host.ipc_mode != "host") ||
                   (name.starts_with("net.") && host.network_mode != "host") ||
                   (name == "kernel.domainname" && host.uts_mode != "host");
  if (own && name.find("..") == std::string::npos) return ok_status();
  return invalid("sysctl " + quoted(name) +
                 " cannot be set: it is not in a namespace of the container, so it would change the host");
}

Status write_linux(json::Writer& w, const Plan& plan, const SecurityOptions& security) {
  const auto& host = plan.request.host;
  for (const auto& [name, value] : host.sysctls) TRY(check_sysctl(name, host));
  JsonMembers out(w);
  out.add("cgroupsPath", plan.cgroup).add("sysctl", host.sysctls);
  write_namespaces(out.under("namespaces"), plan);
  write_resources(out.under("resources"), plan);
  out.under("devices").begin_array();
  for (const auto& device : plan.devices)
    JsonMembers(w)
        .add("path", device.path)
        .add("type", device.type)
        .add("major", device.major)
        .add("minor", device.minor)
        .add("fileMode", device.mode)
        .add("uid", device.uid)
        .add("gid", device.gid);
  w.end_array();
  const auto any = [&](const std::string& kind) {
    return std::ranges::any_of(plan.mounts,
                               [&](const Mount& mount) { return mount.has(kind) || mount.has("r" + kind); });
  };
  if (any("shared") || any("slave")) out.text("rootfsPropagation", any("shared") ? "shared" : "rslave");
  if (!plan.seccomp.empty()) out.raw("seccomp", plan.seccomp);
  if (host.privileged || security.unmasked) return ok_status();
  out.add("maskedPaths", Texts{"/proc/acpi", "/proc/asound", "/proc/interrupts", "/proc/kcore", "/proc/keys",
                               "/proc/latency_stats", "/proc/sched_debug", "/proc/scsi", "/proc/timer_list",
                               "/proc/timer_stats", "/sys/devices/virtual/powercap", "/sys/firmware"});
  out.add("readonlyPaths", Texts{"/proc/bus", "/proc/fs", "/proc/irq", "/proc/sys", "/proc/sysrq-trigger"});
  return ok_status();
}

}  // namespace

Result<SecurityOptions> security_options(const HostConfig& request) {
  SecurityOptions out;
  for (const auto& option : request.security_options) {
    const auto name = option.substr(0, option.find_first_of("=:"));
    const auto value = option.substr(std::min(name.size() + 1, option.size()));
    if (name == "seccomp" && !value.empty())
      out.seccomp = value;
    else if (name == "apparmor")
      out.apparmor = value == "unconfined" ? "" : value;
    else if (name == "no-new-privileges")
      out.no_new_privileges = value != "false";
    else if ((name == "systempaths" && value == "unconfined") || (name == "unmask" && value == "ALL"))
      out.unmasked = true;
    else if (name != "label" || value != "disable")
      return Error{Errc::unsupported, "security_opt " + quoted(option) + " needs a container engine"};
  }
  return out;
}

Result<std::string> runtime_config(const Plan& plan, const UserFiles& files) {
  const auto& host = plan.request.host;
  TRY(const auto security, security_options(host));
  json::Writer w;
  {
    JsonMembers out(w);
    out.text("ociVersion", "1.0.2");
    JsonMembers(out.under("root")).text("path", "rootfs").add("readonly", host.read_only_root);
    if (host.uts_mode != "host") out.add("hostname", plan.request.hostname);
    TRY(write_process(out.under("process"), plan, security, files));
    write_mounts(out.under("mounts"), plan);
    TRY(write_linux(out.under("linux"), plan, security));
  }
  return w.take();
}

Result<std::string> exec_process(std::string_view config, const Texts& command, bool terminal) {
  using Members = std::map<std::string, json::Raw>;
  TRY(auto all, from_json<Members>(config, {.bytes = config.size()}));
  TRY(auto process, from_json<Members>(all["process"].text, {.bytes = config.size()}));
  TRY(auto env, from_json<Texts>(process["env"].text, {.bytes = config.size()}));
  if (terminal && std::ranges::none_of(env, [](const auto& entry) { return entry.starts_with("TERM="); }))
    env.emplace_back("TERM=xterm");
  process["env"] = {to_json(env)};
  process["args"] = {to_json(command)};
  process["terminal"] = {to_json(terminal)};
  return to_json(process);
}

}  // namespace core::oci
