// SPDX-License-Identifier: MPL-2.0
#include "agent/config/drivers/drivers.h"

#include <algorithm>
#include <array>

#include "agent/config/drivers/plugin.h"
#include "agent/config/lists.h"
#include "core/hcl/reader.h"
#include "core/model/job/containers.h"

namespace agent::config {
namespace {

using core::Errc;
using core::Error;
using core::Result;
using core::Status;
using core::hcl::Value;

using Names = std::vector<std::string_view>;

// The options in client.options that are read here. The second name is the one of older releases.
struct Option {
  std::string_view name, old_name;
};
constexpr Option kAllowedDrivers{"driver.allowlist", "driver.whitelist"};
constexpr Option kDeniedDrivers{"driver.denylist", "driver.blacklist"};
constexpr Option kAllowedFingerprints{"fingerprint.allowlist", "fingerprint.whitelist"};
constexpr Option kDeniedFingerprints{"fingerprint.denylist", "fingerprint.blacklist"};
constexpr Option kHiddenEnv{"env.denylist", "env.blacklist"};
constexpr Option kDeniedUsers{"user.denylist", "user.blacklist"};
constexpr Option kCheckedDrivers{"user.checked_drivers", ""};
constexpr Option kRawExec{"driver.raw_exec.enable", ""};
constexpr Option kRawExecNoCgroups{"driver.raw_exec.no_cgroups", ""};
constexpr Option kMockDriver{"driver.mock_driver.enable", ""};
constexpr Option kExec{"driver.exec.enable", ""};  // some configurations disable the driver with it
constexpr std::array kOptions{
    kAllowedDrivers, kDeniedDrivers, kAllowedFingerprints, kDeniedFingerprints, kHiddenEnv, kDeniedUsers,
    kCheckedDrivers, kRawExec,       kRawExecNoCgroups,    kMockDriver,         kExec};

// Drivers of all releases, and others that are often installed with them: lists may name these.
const Names kDrivers{"raw_exec", "exec",   "mock_driver",       "docker", "java", "qemu", "lxc",
                     "rkt",      "podman", "containerd-driver", "oci"};
const Names kFingerprints{
    "arch",   "cpu",   "memory", "storage", "host",    "network", "cgroup",    "bridge",           "cni",
    "consul", "nomad", "signal", "vault",   "env_aws", "env_gce", "env_azure", "env_digitalocean", "gpu"};

// The name of Podman's plugin in configurations of Nomad.
constexpr std::string_view kPodmanPlugin = "nomad-driver-podman";

bool has(const Names& names, std::string_view name) {
  return std::find(names.begin(), names.end(), name) != names.end();
}

const std::string* find(const TextMap& options, const Option& option) {
  auto it = options.find(std::string(option.name));
  if (it == options.end() && !option.old_name.empty()) it = options.find(std::string(option.old_name));
  return it == options.end() ? nullptr : &it->second;
}

void read(const TextMap& options, const Option& option, Texts& out) {
  if (const auto* text = find(options, option)) out = split_list(*text);
}

Status read(const TextMap& options, const Option& option, bool& out) {
  const auto* text = find(options, option);
  if (text == nullptr || text->empty()) return core::ok_status();
  if (core::hcl::assign(Value(*text), out).ok()) return core::ok_status();
  return core::invalid("client.options " + core::quoted(option.name) + " must be true or false, not " +
                       core::quoted(*text));
}

// A misspelt name in such a list would leave a driver allowed that the operator wanted to deny.
Status check_names(const TextMap& options, const Option& option, const Names& known) {
  Texts given;
  read(options, option, given);
  for (const auto& name : given) {
    if (has(known, name)) continue;
    if (const auto meant = suggestion(name, known); !meant.empty())
      return core::invalid("client.options " + core::quoted(option.name) + " names " + core::quoted(name) +
                           ", which is unknown" + meant);
  }
  return core::ok_status();
}

// A mode that is not listed in the block is forbidden, as in the block of the docker plugin.
Status read_host_modes(PluginConfig& config, IsolationSettings& out) {
  const auto read_one = [](PluginConfig& modes, std::string_view key, bool& host) -> Status {
    Texts allowed;
    TRY(modes.read(key, allowed));
    for (const auto& mode : allowed)
      if (mode != "host" && mode != "private")
        return modes.refuse(key, "must list \"private\" or \"host\", got " + core::quoted(mode));
    host = std::find(allowed.begin(), allowed.end(), "host") != allowed.end();
    return core::ok_status();
  };
  const auto read_modes = [&](PluginConfig& modes) -> Status {
    TRY(read_one(modes, "pid", out.host_pids));
    return read_one(modes, "ipc", out.host_ipc);
  };
  TRY(config.read_block("allowed_modes", read_modes));
  if (!out.private_pids && !out.host_pids)
    return config.refuse("default_pid_mode", "\"host\" is not in allowed_modes");
  if (!out.private_ipc && !out.host_ipc)
    return config.refuse("default_ipc_mode", "\"host\" is not in allowed_modes");
  return core::ok_status();
}

Status read_isolation(PluginConfig& config, IsolationSettings& out) {
  TRY(config.read_mode("default_pid_mode", out.private_pids));
  TRY(config.read_mode("default_ipc_mode", out.private_ipc));
  TRY(read_host_modes(config, out));
  TRY(read_denied_ids(config, out.denied_ids));
  TRY(config.read("allow_caps", out.allowed_capabilities));
  return config.finish();
}

Status read_plugin_config(const Plugin& plugin, DriverSettings& out) {
  PluginConfig config(plugin);
  if (plugin.name == "raw_exec") {
    TRY(config.read("enabled", out.raw_exec));
    TRY(config.read("no_cgroups", out.raw_exec_no_cgroups));
    TRY(read_denied_ids(config, out.raw_exec_denied_ids));
    return config.finish();
  }
  if (plugin.name == "exec") {
    bool no_pivot_root = false;
    TRY(config.read("no_pivot_root", no_pivot_root));
    if (no_pivot_root)
      return core::invalid("plugin \"exec\": no_pivot_root is not supported by this release");
    return read_isolation(config, out.exec);
  }
  if (plugin.name == "java") return read_isolation(config, out.java);
  if (plugin.name == "qemu") {
    TRY(config.read("image_paths", out.image_paths));
    TRY(read_host_modes(config, out.qemu));
    TRY(read_denied_ids(config, out.qemu.denied_ids));
    return config.finish();
  }
  if (plugin.name == "oci")
    return core::invalid("plugin \"oci\": configure that driver in plugin \"docker\"");
  if (plugin.name == "docker") return read_docker_config(config, out.docker);
  if (plugin.name == "podman" || plugin.name == kPodmanPlugin) return read_docker_config(config, out.podman);
  if (plugin.name == "mock_driver") {
    out.mock_driver = true;  // in releases that have it, naming the plugin enables it
    TRY(config.read("enabled", out.mock_driver));
    return config.finish();
  }
  return core::ok_status();
}

const Names kDriversHere{"raw_exec", "exec",   "java",        "qemu",
                         "docker",   "podman", "mock_driver", kPodmanPlugin};

bool is_option(std::string_view name) {
  return std::any_of(kOptions.begin(), kOptions.end(),
                     [&](const Option& option) { return name == option.name || name == option.old_name; });
}

}  // namespace

bool Choice::has(std::string_view name) const {
  const auto in = [&](const Texts& names) {
    return std::find(names.begin(), names.end(), name) != names.end();
  };
  return (allowed.empty() || in(allowed)) && !in(denied);
}

Texts DriverSettings::denied_users_of(std::string_view driver) const {
  // The drivers of containers count as one.
  const bool checked = std::ranges::any_of(checked_drivers, [&](const std::string& name) {
    return name == driver ||
           (core::model::is_container_driver(name) && core::model::is_container_driver(driver));
  });
  return checked ? denied_users : Texts{};
}

Result<DriverSettings> driver_settings(const Config& config) {
  const auto& options = config.client.options;
  DriverSettings out;
  out.denied_users = {"root", "Administrator"};
  out.checked_drivers = {"exec", "qemu", "java"};
  read(options, kAllowedDrivers, out.drivers.allowed);
  read(options, kDeniedDrivers, out.drivers.denied);
  read(options, kAllowedFingerprints, out.fingerprints.allowed);
  read(options, kDeniedFingerprints, out.fingerprints.denied);
  read(options, kDeniedUsers, out.denied_users);
  read(options, kCheckedDrivers, out.checked_drivers);
  for (const auto& option : {kAllowedDrivers, kDeniedDrivers, kCheckedDrivers})
    TRY(check_names(options, option, kDrivers));
  for (const auto& option : {kAllowedFingerprints, kDeniedFingerprints})
    TRY(check_names(options, option, kFingerprints));
  TRY(read(options, kRawExec, out.raw_exec));
  TRY(read(options, kRawExecNoCgroups, out.raw_exec_no_cgroups));
  TRY(read(options, kMockDriver, out.mock_driver));
  bool exec = true;
  TRY(read(options, kExec, exec));
  if (!exec) out.drivers.denied.push_back("exec");
  // Who has barred Docker has barred containers.
  const auto allows_oci = std::ranges::count(out.drivers.allowed, "oci") > 0;
  if (!out.drivers.has("docker") && !allows_oci) out.drivers.denied.push_back("oci");
  TRY(read_docker_options(options, out.docker));
  for (const auto& plugin : config.plugins) TRY(read_plugin_config(plugin, out));
  adopt_restrictions(out.docker, out.podman);
  adopt_restrictions(out.podman, out.docker);
  // These drivers can run any program too.
  for (auto* ids : {&out.java.denied_ids, &out.qemu.denied_ids}) {
    if (ids->uids.empty()) ids->uids = out.exec.denied_ids.uids;
    if (ids->gids.empty()) ids->gids = out.exec.denied_ids.gids;
  }
  return out;
}

Texts unused_driver_settings(const Config& layer) {
  Texts out;
  for (const auto& plugin : layer.plugins) {
    if (!has(kDriversHere, plugin.name))
      out.push_back("plugin " + core::quoted(plugin.name) +
                    " has no effect: this release has no such driver" +
                    (has(kDrivers, plugin.name) ? "" : suggestion(plugin.name, kDriversHere)));
    else if (!plugin.args.empty())
      out.push_back("plugin " + core::quoted(plugin.name) +
                    ": args has no effect: the driver is a part of the agent");
    if (!has({"docker", "podman", kPodmanPlugin}, plugin.name)) continue;
    for (const auto name : docker_options_without_effect())
      if (PluginConfig(plugin).has(name))
        out.push_back("plugin " + core::quoted(plugin.name) + ": " + std::string(name) + " has no effect");
  }
  Names known;
  for (const auto& option : kOptions) known.push_back(option.name);
  for (const auto& [name, value] : layer.client.options) {
    if (!is_option(name) && !is_docker_option(name))
      out.push_back("client.options " + core::quoted(name) +
                    " has no effect: this release has no such option" + suggestion(name, known));
  }
  return out;
}

}  // namespace agent::config
