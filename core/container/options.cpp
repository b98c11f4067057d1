// SPDX-License-Identifier: MPL-2.0
#include "core/container/options.h"

#include "core/base/text/ascii.h"
#include "core/base/text/integer.h"
#include "core/container/option_reader.h"

namespace core::container {
namespace {

void read_image(OptionReader& in, Options& out) {
  in.read("image", out.image);
  in.read("load", out.load);
  in.read("force_pull", out.force_pull);
  in.read("image_pull_timeout", out.image_pull_timeout);
  in.read("auth_soft_fail", out.auth_soft_fail);
  in.read_blocks("auth", [&](OptionReader& auth) {
    auto& login = out.auth.emplace();
    std::string email;  // accepted but not used: engines no longer need it
    auth.read("username", login.user);
    auth.read("password", login.password);
    auth.read("email", email);
    auth.read("server_address", login.server);
  });
  if (out.image.empty()) in.refuse("image", "is missing: the task needs an image");
}

void read_process(OptionReader& in, Options& out) {
  in.read("command", out.command);
  in.read_words("args", out.args);
  Texts entrypoint;
  in.read_words("entrypoint", entrypoint);
  if (!entrypoint.empty() || in.is_empty_list("entrypoint"))
    out.spec.process.entrypoint = std::move(entrypoint);
  in.read("work_dir", out.spec.process.work_dir);
  in.read("working_dir", out.spec.process.work_dir);
  in.read("tty", out.spec.process.terminal);
  in.read("interactive", out.spec.process.open_stdin);
  in.read("init", out.spec.process.init);
  in.read("labels", out.spec.engine.labels);
  in.read_blocks("healthchecks",
                 [&](OptionReader& checks) { checks.read("disable", out.spec.engine.no_health_checks); });
  if (out.command.find_first_not_of(" \t\n") != 0 && !out.command.empty())
    in.refuse("command", "begins with white space");
  else if (out.command.find_last_not_of(" \t\n") + 1 != out.command.size())
    in.refuse("command", "ends with white space");
}

void read_rights(OptionReader& in, Options& out) {
  in.read("privileged", out.spec.rights.privileged);
  in.read("cap_add", out.spec.rights.cap_add);
  in.read("cap_drop", out.spec.rights.cap_drop);
  in.read("security_opt", out.spec.rights.security_options);
  in.read("group_add", out.spec.process.groups);
  in.read("readonly_rootfs", out.spec.rights.read_only_root);
  in.read("runtime", out.spec.engine.runtime);
  in.read("isolation", out.spec.engine.isolation);
  in.read("cgroupns", out.spec.rights.cgroupns_mode);
  in.read("ipc_mode", out.spec.rights.ipc_mode);
  in.read("pid_mode", out.spec.rights.pid_mode);
  in.read("uts_mode", out.spec.rights.uts_mode);
  in.read("userns_mode", out.spec.rights.userns_mode);
  in.read("userns", out.spec.rights.userns_mode);
}

// A number of bytes, or text like "512m" as in Podman jobs.
void read_size(OptionReader& in, std::string_view key, std::int64_t& out) {
  constexpr std::string_view kUnits = "bkmg";
  std::string text;
  in.read(key, text);
  if (text.empty() || text.find("${") != std::string::npos) return;
  const auto unit = kUnits.find(static_cast<char>(text.back() | 0x20));
  const auto number = parse_integer<std::int64_t>(
      std::string_view(text).substr(0, text.size() - (unit == std::string_view::npos ? 0 : 1)));
  const auto shift = unit == std::string_view::npos ? 0 : 10 * unit;
  if (!number || *number > (INT64_MAX >> shift))
    return in.refuse(key, "must be a size like 67108864 or \"64m\"");
  out = *number < 0 ? *number : *number << shift;
}

void read_limits(OptionReader& in, Options& out) {
  in.read("memory_hard_limit", out.memory_hard_limit_mb);
  in.read("cpu_hard_limit", out.cpu_hard_limit);
  in.read("cpu_cfs_period", out.cpu_period_us);
  in.read("cpu_cfs_quota", out.cpu_quota_us);
  in.read("cpuset_cpus", out.cpuset);
  in.read("pids_limit", out.spec.limits.pids);
  in.read("oom_score_adj", out.spec.limits.oom_score_adj);
  read_size(in, "shm_size", out.spec.limits.shm_size);
  in.read("ulimit", out.ulimit);
  in.read("sysctl", out.spec.rights.sysctls);
  in.read("storage_opt", out.spec.engine.storage_options);
  if (out.cpu_period_us < 0 || out.cpu_period_us > 1000000)
    in.refuse("cpu_cfs_period", "must be between 0 and 1000000");
  if (out.cpu_quota_us != 0 && out.cpu_quota_us < 1000) in.refuse("cpu_cfs_quota", "must be at least 1000");
  if (out.memory_hard_limit_mb < model::kNoMemoryLimit)
    in.refuse("memory_hard_limit", "must not be negative, except -1 for no limit");
  if (out.memory_hard_limit_mb > (INT64_MAX >> 20)) in.refuse("memory_hard_limit", "is not a size in MiB");
  if (out.spec.limits.shm_size < 0) in.refuse("shm_size", "must not be negative");
}

Device device_of(const std::string& text) {  // "host[:container[:permissions]]"
  Device out;
  const auto first = text.find(':'), second = first == std::string::npos ? first : text.find(':', first + 1);
  out.host_path = text.substr(0, first);
  if (first != std::string::npos)
    out.container_path = text.substr(first + 1, second == std::string::npos ? second : second - first - 1);
  if (second != std::string::npos) out.permissions = text.substr(second + 1);
  return out;
}

void read_devices(OptionReader& in, Options& out) {
  if (in.is_text_list("devices")) {
    Texts devices;
    in.read("devices", devices);
    for (const auto& text : devices) out.spec.rights.devices.push_back(device_of(text));
  } else {
    in.read_blocks("devices", [&](OptionReader& block) {
      auto& device = out.spec.rights.devices.emplace_back();
      block.read("host_path", device.host_path);
      block.read("container_path", device.container_path);
      block.read("cgroup_permissions", device.permissions);
      if (device.host_path.empty()) block.refuse("host_path", "is missing");
      if (device.permissions.empty() || device.permissions.find_first_not_of("rwm") != std::string::npos)
        block.refuse("cgroup_permissions", "must consist of the letters r, w and m");
    });
  }
  for (auto& device : out.spec.rights.devices)
    if (device.container_path.empty()) device.container_path = device.host_path;
}

Mount read_mount(OptionReader& in) {
  Mount out;
  std::string type = "volume", propagation;
  bool read_only = false, no_copy = false;
  in.read("type", type);
  in.read("target", out.target);
  in.read("source", out.source);
  in.read("readonly", read_only);
  in.read_blocks("bind_options", [&](OptionReader& bind) { bind.read("propagation", propagation); });
  in.read_blocks("tmpfs_options", [&](OptionReader& tmpfs) {
    tmpfs.read("size", out.tmpfs_size);
    tmpfs.read("mode", out.tmpfs_mode);
  });
  in.read_blocks("volume_options", [&](OptionReader& volume) {
    volume.read("no_copy", no_copy);
    volume.read("labels", out.volume_labels);
    volume.read_blocks("driver_config", [&](OptionReader& driver) {
      driver.read("name", out.volume_driver);
      driver.read("options", out.volume_options);
    });
  });
  if (type != "volume" && type != "bind" && type != "tmpfs")
    in.refuse("type", "must be volume, bind or tmpfs");
  if (out.target.empty()) in.refuse("target", "is missing");
  if (type == "tmpfs" && !out.source.empty()) in.refuse("source", "must not be given for a tmpfs");
  if (type == "bind" && out.source.empty()) in.refuse("source", "is missing");
  out.kind = type == "bind" ? Mount::Kind::bind : type == "tmpfs" ? Mount::Kind::tmpfs : Mount::Kind::volume;
  if (read_only) out.options.emplace_back("ro");
  if (no_copy && type == "volume") out.options.emplace_back("nocopy");
  if (type != "bind" || propagation.empty() || propagation.find("${") != std::string::npos) return out;
  out.options.push_back(propagation);
  if (out.propagation().empty())
    in.refuse("bind_options.propagation", "must be private, shared or slave, with or without an r before it");
  return out;
}

// `rest`: "target[:options]". In "/data:rw:rprivate" the options are separated by colons too.
Mount short_mount(Mount::Kind kind, std::string source, std::string_view rest) {
  const auto target = rest.substr(0, rest.find(':'));
  Mount out{.kind = kind, .source = std::move(source), .target = std::string(target), .short_form = true};
  rest.remove_prefix(std::min(target.size() + 1, rest.size()));
  for (const auto option : ascii::fields(rest, kind == Mount::Kind::tmpfs ? "," : ",:"))
    out.options.emplace_back(option);
  return out;
}

void read_files(OptionReader& in, Options& out) {
  auto& mounts = out.spec.mounts;
  Texts volumes, tmpfs;
  in.read("volumes", volumes);
  in.read("volume_driver", out.spec.engine.volume_driver);
  in.read("tmpfs", tmpfs);
  for (const auto& text : volumes) {
    const auto colon = text.find(':');
    if (colon == std::string::npos)
      in.refuse("volumes", "must have the form \"source:target\", not " + core::quoted(text));
    const bool named = !out.spec.engine.volume_driver.empty() && !text.starts_with('/');
    mounts.push_back(short_mount(named ? Mount::Kind::volume : Mount::Kind::bind, text.substr(0, colon),
                                 std::string_view(text).substr(colon + 1)));
  }
  std::map<std::string, Mount> by_target;  // the last one counts
  for (const auto& text : tmpfs)
    by_target.insert_or_assign(text.substr(0, text.find(':')), short_mount(Mount::Kind::tmpfs, "", text));
  for (auto& [target, mount] : by_target) mounts.push_back(std::move(mount));
  for (const char* key : {"mount", "mounts"})
    in.read_blocks(key, [&](OptionReader& block) { mounts.push_back(read_mount(block)); });
}

Network::Kind kind_of_network(const std::string& mode) {
  if (mode == "host") return Network::Kind::host;
  if (mode == "none") return Network::Kind::none;
  return mode.starts_with("container:") || mode.starts_with("ns:") ? Network::Kind::other
                                                                   : Network::Kind::own;
}

void read_port_map(OptionReader& in, Options& out) {
  TextMap ports;
  in.read("port_map", ports);
  for (const auto& [label, text] : ports) {
    const auto port = parse_integer<std::int64_t>(text);
    if (port && *port > 0 && *port <= model::kPortMax)
      out.port_map[label] = *port;
    else if (text.find("${") == std::string::npos)
      in.refuse("port_map",
                "has " + core::quoted(text) + " for " + core::quoted(label) + ", which is not a port");
  }
}

void read_network(OptionReader& in, Options& out) {
  in.read("network_mode", out.spec.network.mode);
  out.spec.network.kind = kind_of_network(out.spec.network.mode);
  in.read("network_aliases", out.spec.network.aliases);
  in.read("hostname", out.spec.network.hostname);
  in.read("ipv4_address", out.spec.network.ipv4_address);
  in.read("ipv6_address", out.spec.network.ipv6_address);
  in.read("mac_address", out.spec.network.mac_address);
  in.read("advertise_ipv6_address", out.advertise_ipv6);
  in.read("dns_servers", out.spec.network.dns_servers);
  in.read("dns_search_domains", out.spec.network.dns_searches);
  in.read("dns_options", out.spec.network.dns_options);
  in.read("extra_hosts", out.extra_hosts);
  in.read("ports", out.ports);
  read_port_map(in, out);
  if (!out.ports.empty() && !out.port_map.empty())
    in.refuse("port_map", "cannot be used together with \"ports\"");
}

void read_logging(OptionReader& in, Options& out) {
  in.read_blocks("logging", [&](OptionReader& logging) {
    logging.read("driver", out.spec.engine.logging.type);
    logging.read("type", out.spec.engine.logging.type);
    logging.read("config", out.spec.engine.logging.config);
    logging.read("options", out.spec.engine.logging.config);
  });
}

}  // namespace

Result<Options> read_options(const std::string& config, bool unfilled) {
  TRY(const auto document, json::parse(config));
  OptionReader in(document.root(), "", unfilled);
  Options out;
  read_image(in, out);
  read_process(in, out);
  read_rights(in, out);
  read_limits(in, out);
  read_devices(in, out);
  read_files(in, out);
  read_network(in, out);
  read_logging(in, out);
  TRY(in.finish());
  return out;
}

std::string config_text(const model::Task& task) {
  json::Writer w;
  w.begin_object();
  for (const auto& [key, value] : task.config) {
    w.key(key);
    encode(w, value);
  }
  w.end_object();
  return w.take();
}

}  // namespace core::container
