// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/docker/options.h"

#include "agent/client/drivers/docker/option_reader.h"
#include "core/base/text/integer.h"

namespace agent::client::docker {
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
  in.read_words("entrypoint", out.entrypoint);
  in.read("work_dir", out.work_dir);
  in.read("working_dir", out.work_dir);
  in.read("tty", out.tty);
  in.read("interactive", out.interactive);
  in.read("init", out.init);
  in.read("labels", out.labels);
  in.read_blocks("healthchecks", [&](OptionReader& checks) { checks.read("disable", out.no_health_checks); });
  if (out.command.find_first_not_of(" \t\n") != 0 && !out.command.empty())
    in.refuse("command", "begins with white space");
  else if (out.command.find_last_not_of(" \t\n") + 1 != out.command.size())
    in.refuse("command", "ends with white space");
}

void read_rights(OptionReader& in, Options& out) {
  in.read("privileged", out.privileged);
  in.read("cap_add", out.cap_add);
  in.read("cap_drop", out.cap_drop);
  in.read("security_opt", out.security_options);
  in.read("group_add", out.groups);
  in.read("readonly_rootfs", out.read_only_root);
  in.read("runtime", out.runtime);
  in.read("isolation", out.isolation);
  in.read("cgroupns", out.cgroupns);
  in.read("ipc_mode", out.ipc_mode);
  in.read("pid_mode", out.pid_mode);
  in.read("uts_mode", out.uts_mode);
  in.read("userns_mode", out.userns_mode);
  in.read("userns", out.userns_mode);
}

// A number of bytes, or text like "512m" as in Podman jobs.
void read_size(OptionReader& in, std::string_view key, std::int64_t& out) {
  constexpr std::string_view kUnits = "bkmg";
  std::string text;
  in.read(key, text);
  if (text.empty() || text.find("${") != std::string::npos) return;
  const auto unit = kUnits.find(static_cast<char>(text.back() | 0x20));
  const auto number = core::parse_integer<std::int64_t>(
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
  in.read("cpuset_cpus", out.cpuset);
  in.read("pids_limit", out.pids_limit);
  in.read("oom_score_adj", out.oom_score_adj);
  read_size(in, "shm_size", out.shm_size);
  in.read("ulimit", out.ulimit);
  in.read("sysctl", out.sysctl);
  in.read("storage_opt", out.storage_options);
  if (out.cpu_period_us < 0 || out.cpu_period_us > 1000000)
    in.refuse("cpu_cfs_period", "must be between 0 and 1000000");
  if (out.memory_hard_limit_mb < 0) in.refuse("memory_hard_limit", "must not be negative");
  if (out.shm_size < 0) in.refuse("shm_size", "must not be negative");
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
    for (const auto& text : devices) out.devices.push_back(device_of(text));
  } else {
    in.read_blocks("devices", [&](OptionReader& block) {
      auto& device = out.devices.emplace_back();
      block.read("host_path", device.host_path);
      block.read("container_path", device.container_path);
      block.read("cgroup_permissions", device.permissions);
      if (device.host_path.empty()) block.refuse("host_path", "is missing");
      if (device.permissions.empty() || device.permissions.find_first_not_of("rwm") != std::string::npos)
        block.refuse("cgroup_permissions", "must consist of the letters r, w and m");
    });
  }
  for (auto& device : out.devices)
    if (device.container_path.empty()) device.container_path = device.host_path;
}

void read_mount(OptionReader& in, Mount& out) {
  in.read("type", out.type);
  in.read("target", out.target);
  in.read("source", out.source);
  in.read("readonly", out.read_only);
  in.read_blocks("bind_options", [&](OptionReader& bind) { bind.read("propagation", out.propagation); });
  in.read_blocks("tmpfs_options", [&](OptionReader& tmpfs) {
    tmpfs.read("size", out.tmpfs_size);
    tmpfs.read("mode", out.tmpfs_mode);
  });
  in.read_blocks("volume_options", [&](OptionReader& volume) {
    volume.read("no_copy", out.no_copy);
    volume.read("labels", out.labels);
    volume.read_blocks("driver_config", [&](OptionReader& driver) {
      driver.read("name", out.driver);
      driver.read("options", out.driver_options);
    });
  });
  if (out.type != "volume" && out.type != "bind" && out.type != "tmpfs")
    in.refuse("type", "must be volume, bind or tmpfs");
  if (out.target.empty()) in.refuse("target", "is missing");
  if (out.type == "tmpfs" && !out.source.empty()) in.refuse("source", "must not be given for a tmpfs");
  if (out.type == "bind" && out.source.empty()) in.refuse("source", "is missing");
}

void read_files(OptionReader& in, Options& out) {
  in.read("volumes", out.volumes);
  in.read("volume_driver", out.volume_driver);
  in.read("tmpfs", out.tmpfs);
  for (const char* key : {"mount", "mounts"})
    in.read_blocks(key, [&](OptionReader& mount) { read_mount(mount, out.mounts.emplace_back()); });
  for (const auto& volume : out.volumes)
    if (volume.find(':') == std::string::npos)
      in.refuse("volumes", "must have the form \"source:target\", not " + core::quoted(volume));
}

void read_port_map(OptionReader& in, Options& out) {
  TextMap ports;
  in.read("port_map", ports);
  for (const auto& [label, text] : ports) {
    const auto port = core::parse_integer<std::int64_t>(text);
    if (port && *port > 0 && *port <= core::model::kPortMax)
      out.port_map[label] = *port;
    else if (text.find("${") == std::string::npos)
      in.refuse("port_map",
                "has " + core::quoted(text) + " for " + core::quoted(label) + ", which is not a port");
  }
}

void read_network(OptionReader& in, Options& out) {
  in.read("network_mode", out.network_mode);
  in.read("network_aliases", out.network_aliases);
  in.read("hostname", out.hostname);
  in.read("ipv4_address", out.ipv4_address);
  in.read("ipv6_address", out.ipv6_address);
  in.read("mac_address", out.mac_address);
  in.read("advertise_ipv6_address", out.advertise_ipv6);
  in.read("dns_servers", out.dns_servers);
  in.read("dns_search_domains", out.dns_search);
  in.read("dns_options", out.dns_options);
  in.read("extra_hosts", out.extra_hosts);
  in.read("ports", out.ports);
  read_port_map(in, out);
  if (!out.ports.empty() && !out.port_map.empty())
    in.refuse("port_map", "cannot be used together with \"ports\"");
}

void read_logging(OptionReader& in, Options& out) {
  in.read_blocks("logging", [&](OptionReader& logging) {
    logging.read("driver", out.logging.type);
    logging.read("type", out.logging.type);
    logging.read("config", out.logging.config);
    logging.read("options", out.logging.config);
  });
}

}  // namespace

core::Result<Options> read_options(const std::string& config, bool unfilled) {
  TRY(const auto document, core::json::parse(config));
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

std::string config_text(const core::model::Task& task) {
  core::json::Writer w;
  w.begin_object();
  for (const auto& [key, value] : task.config) {
    w.key(key);
    core::encode(w, value);
  }
  w.end_object();
  return w.take();
}

}  // namespace agent::client::docker
