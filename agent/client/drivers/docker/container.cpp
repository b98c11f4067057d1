// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/docker/container.h"

#include <algorithm>

#include "agent/client/drivers/docker/policy.h"
#include "agent/client/drivers/docker/task_options.h"
#include "agent/client/drivers/task_config.h"
#include "core/base/fields.h"
#include "core/base/text/integer.h"

namespace agent::client::docker {
namespace {

using core::Result;
using core::Status;
using core::json::Writer;

constexpr std::int64_t kMiB = 1 << 20;
constexpr std::int64_t kSharesMin = 2, kSharesMax = 262144;

void say(Writer& w, const char* key, const std::string& value) {
  if (value.empty()) return;
  w.key(key);
  w.string(value);
}
void say(Writer& w, const char* key, bool value) {
  if (!value) return;
  w.key(key);
  w.boolean(true);
}
void say(Writer& w, const char* key, std::int64_t value) {
  if (value == 0) return;
  w.key(key);
  w.int64(value);
}
void say(Writer& w, const char* key, const Texts& values) {
  if (values.empty()) return;
  w.key(key);
  core::encode(w, values);
}
void say(Writer& w, const char* key, const TextMap& values) {
  if (values.empty()) return;
  w.key(key);
  core::encode(w, values);
}

// ---- the program ---------------------------------------------------------------------------------

bool wanted(const Texts& patterns, std::string_view name) {
  return std::any_of(patterns.begin(), patterns.end(), [&](std::string_view pattern) {
    return pattern == name ||
           (pattern.ends_with('*') && name.starts_with(pattern.substr(0, pattern.size() - 1)));
  });
}

TextMap labels_of(const Making& making) {
  const auto& alloc = *making.spec.alloc;
  auto out = making.options.labels;
  const TextMap more = {{"job_name", alloc.job->name},
                        {"job_id", alloc.job_id.text},
                        {"task_group_name", alloc.task_group},
                        {"task_name", making.spec.id.task},
                        {"namespace", alloc.ns},
                        {"node_name", making.spec.env.replace("${node.unique.name}")},
                        {"node_id", making.spec.env.replace("${node.unique.id}")}};
  for (const auto& [name, value] : more)
    if (wanted(making.settings.extra_labels, name)) out["com.hashicorp.nomad." + name] = value;
  out[kNodeLabel] = more.at("node_id");
  out[kAllocLabel] = alloc.id.text;
  out[kRunLabel] = std::to_string(making.spec.run);
  return out;
}

void say_program(Writer& w, const Making& making) {
  const auto& options = making.options;
  Texts command, env;
  // Early Nomad versions had the arguments in the same string.
  if (const auto line = split_shell_words(options.command); options.args.empty() && line.ok())
    command = *line;
  else if (!options.command.empty())
    command.push_back(options.command);
  command.insert(command.end(), options.args.begin(), options.args.end());
  for (const auto& [name, value] : making.spec.env.variables()) env.push_back(name + "=" + value);
  say(w, "Image", making.image);
  say(w, "Cmd", command);
  say(w, "Entrypoint", options.entrypoint);
  say(w, "Env", env);
  say(w, "User", making.spec.env.replace(making.spec.task->user));
  say(w, "WorkingDir", options.work_dir);
  if (making.joins.empty())
    say(w, "Hostname", options.hostname);
  else if (making.podman)  // Docker takes that of the pause container
    say(w, "Hostname", making.spec.network.hostname);
  say(w, "MacAddress", options.mac_address);
  say(w, "Labels", labels_of(making));
  say(w, "Tty", options.tty);
  say(w, "OpenStdin", options.interactive);
  if (!options.no_health_checks) return;
  w.key("Healthcheck");
  w.raw(R"({"Test":["NONE"]})");
}

// ---- limits --------------------------------------------------------------------------------------

std::int64_t attribute(const TaskSpec& spec, const char* name) {
  return core::parse_integer<std::int64_t>(spec.env.replace("${attr." + std::string(name) + "}")).value_or(0);
}

Status say_limits(Writer& w, const Making& making) {
  const auto& spec = making.spec;
  const auto& options = making.options;
  const auto soft = spec.resources.memory_mb;
  const auto hard = std::max({soft, spec.resources.memory_max_mb, options.memory_hard_limit_mb});
  if (options.memory_hard_limit_mb > 0 && options.memory_hard_limit_mb < soft)
    return core::invalid("the task's resources.memory exceeds its memory_hard_limit of " +
                         std::to_string(options.memory_hard_limit_mb) + " MB");
  const bool unlimited = spec.resources.memory_max_mb < 0;
  say(w, "Memory", unlimited ? 0 : hard * kMiB);
  say(w, "MemorySwap", unlimited ? 0 : hard * kMiB);
  if (unlimited || hard > soft) say(w, "MemoryReservation", soft * kMiB);
  const auto total = attribute(spec, "cpu.totalcompute"),
             cores = std::max<std::int64_t>(attribute(spec, "cpu.numcores"), 1);
  const auto shares = total > kSharesMax ? spec.resources.cpu * kSharesMax / total : spec.resources.cpu;
  say(w, "CpuShares", std::clamp(shares, kSharesMin, kSharesMax));
  if (options.cpu_hard_limit && total > 0) {
    const auto period = options.cpu_period_us > 0 ? options.cpu_period_us : 100000;
    say(w, "CpuPeriod", period);
    say(w, "CpuQuota", std::max<std::int64_t>(spec.resources.cpu * period * cores / total, 1000));
  }
  say(w, "CpusetCpus", spec.resources.cores > 0 || options.cpuset.empty() ? spec.cores : options.cpuset);
  say(w, "PidsLimit", options.pids_limit != 0 ? options.pids_limit : making.settings.pids_limit);
  say(w, "OomScoreAdj", options.oom_score_adj);
  say(w, "ShmSize", options.shm_size);
  if (options.ulimit.empty()) return core::ok_status();
  w.key("Ulimits");
  w.begin_array();
  for (const auto& [name, text] : options.ulimit) {
    const auto colon = text.find(':');
    const auto first = core::parse_integer<std::int64_t>(std::string_view(text).substr(0, colon));
    const auto second = colon == std::string::npos
                            ? first
                            : core::parse_integer<std::int64_t>(std::string_view(text).substr(colon + 1));
    if (!first || !second)
      return core::invalid("ulimit " + core::quoted(name) + " must be \"soft\" or \"soft:hard\", not " +
                           core::quoted(text));
    w.begin_object();
    w.key("Name");
    w.string(name);
    w.key("Soft");
    w.int64(*first);
    w.key("Hard");
    w.int64(*second);
    w.end_object();
  }
  w.end_array();
  return core::ok_status();
}

// ---- rights --------------------------------------------------------------------------------------

// The file in "seccomp=FILE" is read here, because the engine may run on another machine.
Result<Texts> security_options(const Options& options, const TaskDirs& dirs) {
  Texts out;
  for (const auto& option : options.security_options) {
    const auto split = option.find_first_of("=:");
    const auto value = split == std::string::npos ? "" : option.substr(split + 1);
    if (!option.starts_with("seccomp") || value.empty() || value == "unconfined") {
      out.push_back(option);
      continue;
    }
    TRY(const auto profile, seccomp_profile(value, dirs));
    out.push_back("seccomp=" + profile);
  }
  return out;
}

Status say_rights(Writer& w, const Making& making) {
  const auto& options = making.options;
  TRY(const auto caps, capabilities(options, making.settings));
  TRY(const auto security, security_options(options, making.spec.dirs));
  say(w, "Privileged", options.privileged);
  say(w, "CapAdd", caps.add);
  say(w, "CapDrop", caps.drop);
  say(w, "SecurityOpt", security);
  say(w, "GroupAdd", options.groups);
  say(w, "ReadonlyRootfs", options.read_only_root);
  say(w, "Init", options.init);
  say(w, "Runtime", options.runtime);
  say(w, "Isolation", options.isolation);
  say(w, "CgroupnsMode", options.cgroupns);
  say(w, "IpcMode", options.ipc_mode);
  say(w, "PidMode", options.pid_mode);
  say(w, "UTSMode", options.uts_mode);
  say(w, "UsernsMode", options.userns_mode);
  say(w, "Sysctls", options.sysctl);
  say(w, "StorageOpt", options.storage_options);
  if (options.devices.empty()) return core::ok_status();
  w.key("Devices");
  w.begin_array();
  for (const auto& device : options.devices) {
    TRY(const auto path, device_path(device.host_path, making.settings));
    w.begin_object();
    say(w, "PathOnHost", path);
    say(w, "PathInContainer", device.container_path);
    say(w, "CgroupPermissions", device.permissions);
    w.end_object();
  }
  w.end_array();
  return core::ok_status();
}

// ---- files ---------------------------------------------------------------------------------------

// `options`: as the job gives them. With `volumes` a job may mount any path, so nothing is checked.
Result<std::string> source_of(const Making& making, const std::string& path, const std::string& options,
                              bool create) {
  // As for templates and artifacts, "alloc" is the directory that the group shares.
  if (path == "alloc" || path.starts_with("alloc/")) return source_of(making, "../" + path, options, create);
  if (making.settings.volumes) return path_on_node(path, making.spec.dirs);
  TRY(auto exact, own_source(path, making.spec.dirs, create));
  const bool propagates =
      options.find("shared") != std::string::npos || options.find("slave") != std::string::npos;
  return making.pins.add(std::move(exact), {.propagates = propagates});
}

Result<Texts> binds_of(const Making& making) {
  const auto& dirs = making.spec.dirs;
  const auto label = making.settings.selinux_label.empty() ? "" : "," + making.settings.selinux_label;
  Texts out;
  for (const auto& [from, to] : {std::pair{&dirs.shared, ":/alloc:rw"},
                                 {&dirs.local, ":/local:rw"},
                                 {&dirs.secrets, ":/secrets:rw"}}) {
    auto exact = paths::exact_path(dirs.place(*from));
    if (!exact.ok()) return core::within("cannot mount a task directory that was replaced", exact.error());
    out.push_back(making.pins.add(std::move(*exact), {}) + to + label);
  }
  const auto& network = making.spec.network;
  if (!making.joins.empty() && !network.resolver_file.empty())
    out.push_back(network.resolver_file + ":/etc/resolv.conf:ro" + label);
  if (!making.joins.empty() && !network.hosts_file.empty())
    out.push_back(network.hosts_file + ":/etc/hosts:rw" + label);
  for (const auto& volume : making.options.volumes) {
    const auto colon = volume.find(':');
    auto source = volume.substr(0, colon), rest = volume.substr(colon);
    if (making.options.volume_driver.empty()) {
      TRY(source, source_of(making, source, rest.substr(std::min(rest.find(':', 1), rest.size())), true));
    }
    // In "/data:/data:rw:rprivate" options may be separated by colons too.
    if (const auto options = rest.find(':', 1); options != std::string::npos)
      std::replace(rest.begin() + static_cast<std::ptrdiff_t>(options) + 1, rest.end(), ':', ',');
    if (!label.empty())
      rest += rest.find(':', 1) == std::string::npos ? ":" + making.settings.selinux_label : label;
    out.push_back(source + rest);
  }
  return out;
}

void say_volume(Writer& w, const Mount& mount) {
  w.key("VolumeOptions");
  w.begin_object();
  say(w, "NoCopy", mount.no_copy);
  say(w, "Labels", mount.labels);
  if (!mount.driver.empty() || !mount.driver_options.empty()) {
    w.key("DriverConfig");
    w.begin_object();
    say(w, "Name", mount.driver);
    say(w, "Options", mount.driver_options);
    w.end_object();
  }
  w.end_object();
}

Status say_mount(Writer& w, const Making& making, const Mount& mount) {
  auto source = mount.source;
  if (mount.type == "bind") {
    TRY(source, source_of(making, source, mount.propagation, false));
  }
  w.begin_object();
  say(w, "Type", mount.type);
  say(w, "Target", mount.target);
  say(w, "Source", source);
  say(w, "ReadOnly", mount.read_only);
  if (mount.type == "volume") say_volume(w, mount);
  if (mount.type == "bind" && !mount.propagation.empty()) {
    w.key("BindOptions");
    w.begin_object();
    say(w, "Propagation", mount.propagation);
    w.end_object();
  }
  if (mount.type == "tmpfs") {
    w.key("TmpfsOptions");
    w.begin_object();
    say(w, "SizeBytes", mount.tmpfs_size);
    say(w, "Mode", mount.tmpfs_mode);
    w.end_object();
  }
  w.end_object();
  return core::ok_status();
}

// A volume is pinned if a task can change a part of its path, or to make the mounts below it read-only too,
// which engines do not.
Status say_host_volume(Writer& w, const Making& making, const TaskVolume& volume) {
  auto source = volume.from;
  const bool propagates = volume.propagation == "host-to-task" || volume.propagation == "bidirectional";
  if (!volume.place().path.empty() || (volume.read_only && !propagates)) {
    auto exact = paths::exact_path(volume.place(), paths::Links::follow);
    if (!exact.ok()) return core::within("volume at " + volume.to, exact.error());
    source = making.pins.add(
        std::move(*exact),
        {.read_only = volume.read_only, .set_user_id = true, .devices = true, .propagates = propagates});
  }
  w.begin_object();
  say(w, "Type", std::string("bind"));
  say(w, "Target", volume.to);
  say(w, "Source", source);
  say(w, "ReadOnly", volume.read_only);
  w.key("BindOptions");
  w.begin_object();
  say(w, "Propagation",
      std::string(volume.propagation == "host-to-task"    ? "rslave"
                  : volume.propagation == "bidirectional" ? "rshared"
                                                          : "rprivate"));
  w.end_object();
  w.end_object();
  return core::ok_status();
}

Status say_files(Writer& w, const Making& making) {
  TRY(const auto binds, binds_of(making));
  say(w, "Binds", binds);
  say(w, "VolumeDriver", making.options.volume_driver);
  TextMap tmpfs;
  for (const auto& text : making.options.tmpfs) {
    const auto colon = text.find(':');
    tmpfs[text.substr(0, colon)] = colon == std::string::npos ? "" : text.substr(colon + 1);
  }
  say(w, "Tmpfs", tmpfs);
  if (making.options.mounts.empty() && making.spec.volumes.empty()) return core::ok_status();
  w.key("Mounts");
  w.begin_array();
  for (const auto& volume : making.spec.volumes) TRY(say_host_volume(w, making, volume));
  for (const auto& mount : making.options.mounts) TRY(say_mount(w, making, mount));
  w.end_array();
  return core::ok_status();
}

// ---- network -------------------------------------------------------------------------------------

void say_network(Writer& w, const Making& making, const std::vector<Published>& ports) {
  const auto& options = making.options;
  if (!making.joins.empty())
    return say(w, "NetworkMode", making.joins);  // names and addresses follow from it
  say(w, "NetworkMode",
      options.network_mode.empty() ? std::string(making.podman ? "bridge" : "default")
                                   : options.network_mode);
  const auto dns = dns_of(making.spec, options);
  say(w, "Dns", dns.servers);
  say(w, "DnsSearch", dns.searches);
  say(w, "DnsOptions", dns.options);
  say(w, "ExtraHosts", options.extra_hosts);
  if (ports.empty()) return;
  std::map<std::int64_t, std::vector<Published>> by_inside;
  for (const auto& port : ports) by_inside[port.inside].push_back(port);
  w.key("PortBindings");
  w.begin_object();
  for (const auto& [inside, outside] : by_inside)
    for (const char* protocol : {"/tcp", "/udp"}) {
      w.key(std::to_string(inside) + protocol);
      w.begin_array();
      for (const auto& port : outside) {
        w.begin_object();
        say(w, "HostIp", port.ip);
        say(w, "HostPort", std::to_string(port.outside));
        w.end_object();
      }
      w.end_array();
    }
  w.end_object();
}

void say_exposed(Writer& w, const std::vector<Published>& ports) {
  if (ports.empty()) return;
  std::map<std::string, bool> inside;
  for (const auto& port : ports)
    for (const char* protocol : {"/tcp", "/udp"}) inside[std::to_string(port.inside) + protocol] = true;
  w.key("ExposedPorts");
  w.begin_object();
  for (const auto& [port, unused] : inside) {
    w.key(port);
    w.raw("{}");
  }
  w.end_object();
}

// Aliases and addresses in a network that the operator created.
void say_endpoint(Writer& w, const Options& options) {
  if (options.network_aliases.empty() && options.ipv4_address.empty() && options.ipv6_address.empty()) return;
  w.key("NetworkingConfig");
  w.begin_object();
  w.key("EndpointsConfig");
  w.begin_object();
  w.key(options.network_mode.empty() ? "default" : options.network_mode);
  w.begin_object();
  say(w, "Aliases", options.network_aliases);
  w.key("IPAMConfig");
  w.begin_object();
  say(w, "IPv4Address", options.ipv4_address);
  say(w, "IPv6Address", options.ipv6_address);
  w.end_object();
  w.end_object();
  w.end_object();
  w.end_object();
}

void say_logging(Writer& w, const Making& making) {
  Logging logging = making.options.logging;
  if (!logging.given()) logging = {making.settings.logging_type, making.settings.logging_config};
  if (!logging.given()) {
    if (making.podman) return;  // Podman limits its log files itself
    logging = {"json-file", {{"max-file", "2"}, {"max-size", "2m"}}};
  }
  w.key("LogConfig");
  w.begin_object();
  say(w, "Type", logging.type);
  say(w, "Config", logging.config);
  w.end_object();
}

}  // namespace

Result<std::string> create_body(const Making& making) {
  std::vector<Published> ports;
  if (making.joins.empty() && has_own_network(making.options)) {
    TRY(ports, published_ports(making.spec, making.options));
  }
  Writer w;
  w.begin_object();
  say_program(w, making);
  say_exposed(w, ports);
  say_endpoint(w, making.options);
  w.key("HostConfig");
  w.begin_object();
  TRY(say_limits(w, making));
  TRY(say_rights(w, making));
  TRY(say_files(w, making));
  say_network(w, making, ports);
  say_logging(w, making);
  w.end_object();
  w.end_object();
  return w.take();
}

std::string container_name(const core::client::TaskId& id) {
  auto name = id.task + "-" + id.alloc.text;
  for (auto& c : name)
    if (!((c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_' ||
          c == '.' || c == '-'))
      c = '_';
  return name.front() == '_' || name.front() == '.' || name.front() == '-' ? "t" + name : name;
}

}  // namespace agent::client::docker
