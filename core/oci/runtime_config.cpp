// SPDX-License-Identifier: MPL-2.0
#include "core/oci/runtime_config.h"

#include <algorithm>

#include "core/base/json_members.h"
#include "core/base/text/base64.h"

namespace core::oci {
namespace {

constexpr const char* kUsualPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
constexpr std::int64_t kUsualShmBytes = 64 << 20;

using container::Spec;
using NetworkKind = container::Network::Kind;

Result<Texts> arguments_of(const Spec& spec, const ImageConfig& image) {
  const auto& asked = spec.process;
  auto out = asked.entrypoint.value_or(image.entrypoint);
  const bool replaced = asked.entrypoint && !asked.entrypoint->empty();
  const auto& command = asked.command.empty() && !replaced ? image.cmd : asked.command;
  if (out == Texts{""}) out.clear();
  out.insert(out.end(), command.begin(), command.end());
  if (out.empty()) return invalid("neither the task nor its image names a command");
  if (asked.init && spec.rights.pid_mode != "host") out.insert(out.begin(), {kInitPath, "--"});
  return out;
}

Texts environment_of(const Spec& spec, const ImageConfig& image) {
  container::TextMap all{{"PATH", kUsualPath}, {"HOSTNAME", spec.network.hostname}};
  if (spec.process.terminal) all["TERM"] = "xterm";
  for (const auto* list : {&image.env, &spec.process.env})
    for (const auto& entry : *list)
      if (const auto equals = entry.find('='); equals != std::string::npos && equals > 0)
        all[entry.substr(0, equals)] = entry.substr(equals + 1);
  Texts out;
  for (const auto& [name, value] : all)
    if (name != "HOME" || !value.empty()) out.push_back(name + "=" + value);
  return out;
}

void write_rlimits(json::Writer& w, const Spec& spec, const HostFacts& host) {
  const auto files = static_cast<std::int64_t>(host.open_files);
  std::map<std::string, container::Ulimit> all{{"NOFILE", {"", files, files}}};
  for (auto one : spec.limits.ulimits) {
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

void write_mounts(json::Writer& w, const Spec& spec) {
  const auto write = [&](const char* type, const std::string& source, const std::string& target,
                         const Texts& options) {
    JsonMembers(w)
        .add("destination", target)
        .text("type", type)
        .add("source", source)
        .add("options", options);
  };
  const auto usual = [&](const char* type, const char* source, const std::string& target,
                         const Texts& options) {
    const auto replaces = [&](const Mount& own) {
      return own.target == target || (own.target == "/dev" && target.starts_with("/dev/"));
    };
    if (std::ranges::none_of(spec.mounts, replaces)) write(type, source, target, options);
  };
  const std::string access = spec.rights.privileged ? "rw" : "ro";
  const auto shm = "size=" + std::to_string(spec.limits.shm_size > 0 ? spec.limits.shm_size : kUsualShmBytes);
  w.begin_array();
  usual("proc", "proc", "/proc", {"nosuid", "noexec", "nodev"});
  usual("tmpfs", "tmpfs", "/dev", {"nosuid", "strictatime", "mode=755", "size=65536k"});
  usual("devpts", "devpts", "/dev/pts",
        {"nosuid", "noexec", "newinstance", "ptmxmode=0666", "mode=0620", "gid=5"});
  usual("sysfs", "sysfs", "/sys", {"nosuid", "noexec", "nodev", access});
  usual("cgroup", "cgroup", "/sys/fs/cgroup", {"nosuid", "noexec", "nodev", access});
  usual("mqueue", "mqueue", "/dev/mqueue", {"nosuid", "noexec", "nodev"});
  if (spec.rights.ipc_mode == "host")
    usual("bind", "/dev/shm", "/dev/shm", {"rbind", "rprivate", "nosuid", "nodev"});
  else if (spec.rights.ipc_mode != "none")
    usual("tmpfs", "shm", "/dev/shm", {"nosuid", "noexec", "nodev", "mode=1777", shm});
  for (const auto& mount : spec.mounts)
    write(mount.kind == Mount::Kind::tmpfs ? "tmpfs" : "bind", mount.source, mount.target, mount.options);
  w.end_array();
}

void write_namespaces(json::Writer& w, const Spec& spec, const HostFacts& host) {
  const auto& rights = spec.rights;
  const auto& network = spec.network;
  const auto usual_cgroups = host.unified_cgroups ? "private" : "host";
  const std::pair<std::string, std::string> modes[] = {
      {"mount", ""},
      {"pid", rights.pid_mode},
      {"ipc", rights.ipc_mode},
      {"uts", rights.uts_mode},
      {"network", network.kind == NetworkKind::host   ? "host"
                  : network.kind == NetworkKind::none ? ""
                                                      : "ns:" + network.name_space},
      {"cgroup", rights.cgroupns_mode.empty() ? usual_cgroups : rights.cgroupns_mode}};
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
void write_resources(json::Writer& w, const Spec& spec, const HostFacts& host) {
  const auto& limits = spec.limits;
  JsonMembers out(w);
  out.under("devices").begin_array();
  JsonMembers(w).add("allow", spec.rights.privileged).text("access", "rwm");
  for (const auto& device : host.devices)
    if (!spec.rights.privileged)
      JsonMembers(w)
          .add("allow", true)
          .add("type", device.type)
          .add("major", device.major)
          .add("minor", device.minor)
          .add("access", device.access);
  w.end_array();
  {
    JsonMembers memory(out.under("memory"));
    if (limits.memory > 0) memory.add("limit", limits.memory);
    if (limits.memory > 0 && host.limits_swap) memory.add("swap", limits.memory);
    if (limits.memory_reservation > 0) memory.add("reservation", limits.memory_reservation);
  }
  {
    JsonMembers cpu(out.under("cpu"));
    cpu.add("shares", limits.cpu_shares);
    if (limits.cpu_quota_us > 0) cpu.add("quota", limits.cpu_quota_us).add("period", limits.cpu_period_us);
    if (!limits.cpuset.empty()) cpu.add("cpus", limits.cpuset);
  }
  if (limits.pids > 0) JsonMembers(out.under("pids")).add("limit", limits.pids);
}

// A sysctl outside the container's namespaces would change the node.
Status check_sysctl(const std::string& name, const Spec& spec) {
  const bool of_ipc = name.starts_with("kernel.msg") || name.starts_with("kernel.shm") ||
                      name == "kernel.sem" || name.starts_with("fs.mqueue.");
  const bool own = (of_ipc && spec.rights.ipc_mode != "host") ||
                   (name.starts_with("net.") && spec.network.kind != NetworkKind::host) ||
                   (name == "kernel.domainname" && spec.rights.uts_mode != "host");
  if (own && name.find("..") == std::string::npos) return ok_status();
  return invalid("sysctl " + quoted(name) +
                 " cannot be set: it is not in a namespace of the container, so it would change the host");
}

Status write_linux(json::Writer& w, const Spec& spec, const HostFacts& host,
                   const SecurityOptions& security) {
  auto sysctls = spec.rights.sysctls;
  if (spec.network.kind == NetworkKind::none)  // a namespace that the agent makes has these already
    sysctls.insert(
        {{"net.ipv4.ip_unprivileged_port_start", "0"}, {"net.ipv4.ping_group_range", "0 2147483647"}});
  for (const auto& [name, value] : sysctls) TRY(check_sysctl(name, spec));
  JsonMembers out(w);
  out.add("cgroupsPath", host.cgroup).add("sysctl", sysctls);
  write_namespaces(out.under("namespaces"), spec, host);
  write_resources(out.under("resources"), spec, host);
  out.under("devices").begin_array();
  for (const auto& device : host.devices)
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
    return std::ranges::any_of(spec.mounts,
                               [&](const Mount& mount) { return mount.has(kind) || mount.has("r" + kind); });
  };
  if (any("shared") || any("slave")) out.text("rootfsPropagation", any("shared") ? "shared" : "rslave");
  if (!host.seccomp.empty()) out.raw("seccomp", host.seccomp);
  if (spec.rights.privileged || security.unmasked) return ok_status();
  out.add("maskedPaths", Texts{"/proc/acpi", "/proc/asound", "/proc/interrupts", "/proc/kcore", "/proc/keys",
                               "/proc/latency_stats", "/proc/sched_debug", "/proc/scsi", "/proc/timer_list",
                               "/proc/timer_stats", "/sys/devices/virtual/powercap", "/sys/firmware"});
  out.add("readonlyPaths", Texts{"/proc/bus", "/proc/fs", "/proc/irq", "/proc/sys", "/proc/sysrq-trigger"});
  return ok_status();
}

}  // namespace

Result<SecurityOptions> security_options(const container::Rights& rights) {
  SecurityOptions out;
  for (const auto& option : rights.security_options) {
    const auto name = option.substr(0, option.find_first_of("=:"));
    const auto value = option.substr(std::min(name.size() + 1, option.size()));
    if (name == "seccomp" && !value.empty())
      out.seccomp = value;
    else if (name == "apparmor")
      out.apparmor = value;
    else if (name == "no-new-privileges")
      out.no_new_privileges = value != "false";
    else if ((name == "systempaths" && value == "unconfined") || (name == "unmask" && value == "ALL"))
      out.unmasked = true;
    else if (name != "label" || value != "disable")
      return Error{Errc::unsupported, "security_opt " + quoted(option) + " needs a container engine"};
  }
  return out;
}

Result<RuntimeConfig> runtime_config(const Spec& spec, const ImageConfig& image, const HostFacts& host) {
  const auto& asked = spec.process;
  TRY(const auto security, security_options(spec.rights));
  TRY(const auto arguments, arguments_of(spec, image));
  if (!asked.work_dir.empty() && !asked.work_dir.starts_with('/'))
    return invalid("work_dir must be an absolute path");
  auto directory = asked.work_dir.empty() ? image.working_dir : asked.work_dir;
  if (!directory.starts_with('/')) directory.insert(0, "/");
  json::Writer whole, process;
  {
    JsonMembers out(whole);
    out.text("ociVersion", "1.0.2");
    JsonMembers(out.under("root")).text("path", "rootfs").add("readonly", spec.rights.read_only_root);
    if (spec.rights.uts_mode != "host") out.add("hostname", spec.network.hostname);
    // The rules stay in "linux", for a runtime that does not know the annotation.
    if (!host.compiled_seccomp.empty())
      JsonMembers(out.under("annotations")).add("run.oci.seccomp_bpf_data", to_base64(host.compiled_seccomp));
    write_mounts(out.under("mounts"), spec);
    TRY(write_linux(out.under("linux"), spec, host, security));
  }
  {
    JsonMembers out(process);
    out.add("terminal", asked.terminal).add("args", arguments).add("cwd", directory);
    JsonMembers(out.under("capabilities"))
        .add("bounding", host.capabilities)
        .add("effective", host.capabilities)
        .add("permitted", host.capabilities);
    write_rlimits(out.under("rlimits"), spec, host);
    out.add("noNewPrivileges", security.no_new_privileges).add("oomScoreAdj", spec.limits.oom_score_adj);
    if (!host.apparmor.empty()) out.add("apparmorProfile", host.apparmor);
  }
  return RuntimeConfig{whole.take(),
                       process.take(),
                       environment_of(spec, image),
                       directory,
                       asked.user.empty() ? image.user : asked.user,
                       asked.groups};
}

std::string config_json(const RuntimeConfig& config, const User& user) {
  auto env = config.env;
  if (std::ranges::none_of(env, [](const auto& entry) { return entry.starts_with("HOME="); }))
    env.push_back("HOME=" + user.home);
  json::Writer w;
  {
    JsonMembers out(w, config.container);
    JsonMembers process(out.under("process"), config.process);
    process.add("env", env);
    JsonMembers(process.under("user"))
        .add("uid", user.uid)
        .add("gid", user.gid)
        .add("additionalGids", user.groups);
  }
  return w.take();
}

std::string hosts_file(const container::Network& network, const std::string& ip, const std::string& gateway,
                       const std::string& of_node) {
  auto out = !of_node.empty() ? of_node
                              : "127.0.0.1\tlocalhost\n::1\tlocalhost ip6-localhost ip6-loopback\n"
                                "fe00::0\tip6-localnet\nff00::0\tip6-mcastprefix\n"
                                "ff02::1\tip6-allnodes\nff02::2\tip6-allrouters\n";
  if (!out.ends_with('\n')) out += '\n';
  for (const auto& host : network.extra_hosts)
    out += (host.address == "host-gateway" ? gateway : host.address) + "\t" + host.name + "\n";
  if (ip.empty()) return out;
  const auto dot = network.hostname.find('.');
  return out + ip + "\t" + network.hostname +
         (dot == std::string::npos ? "" : " " + network.hostname.substr(0, dot)) + "\n";
}

Result<std::string> exec_process(std::string_view config, const Texts& command, bool terminal,
                                 const container::ExecChanges& changes, const UserFiles& users,
                                 ConsoleSize size) {
  using Members = std::map<std::string, json::Raw>;
  TRY(auto all, from_json<Members>(config, {.bytes = config.size()}));
  TRY(auto process, from_json<Members>(all["process"].text, {.bytes = config.size()}));
  TRY(auto env, from_json<Texts>(process["env"].text, {.bytes = config.size()}));
  if (!changes.user.empty()) {
    TRY(const auto user, resolve_user(changes.user, {}, users));
    json::Writer w;
    JsonMembers(w).add("uid", user.uid).add("gid", user.gid).add("additionalGids", user.groups);
    process["user"] = {w.take()};
    // config_json() has put it last, if the container has none of its own.
    if (!env.empty() && env.back().starts_with("HOME=")) env.back() = "HOME=" + user.home;
  }
  if (!changes.work_dir.empty()) process["cwd"] = {to_json(changes.work_dir)};
  for (const auto& variable : changes.env) {
    const auto name = variable.substr(0, variable.find('=') + 1);
    std::erase_if(env, [&](const std::string& entry) { return entry.starts_with(name); });
    env.push_back(variable);
  }
  if (terminal && std::ranges::none_of(env, [](const auto& entry) { return entry.starts_with("TERM="); }))
    env.emplace_back("TERM=xterm");
  process["env"] = {to_json(env)};
  process["args"] = {to_json(command)};
  process["terminal"] = {to_json(terminal)};
  if (size.rows > 0 && size.columns > 0) {
    json::Writer w;
    JsonMembers(w).add("height", std::uint32_t{size.rows}).add("width", std::uint32_t{size.columns});
    process["consoleSize"] = {w.take()};
  }
  return to_json(process);
}

}  // namespace core::oci
