// SPDX-License-Identifier: MPL-2.0
#include "agent/config/drivers/docker.h"

#include <algorithm>
#include <array>

#include "agent/config/lists.h"
#include "core/base/limits.h"

namespace agent::config {
namespace {

using core::Status;
using core::hcl::Value;

struct DockerOption {
  std::string_view name;
  Status (*read)(const Value&, DockerSettings&);
};

template <auto member>
Status option_of(const Value& value, DockerSettings& out) {
  return core::hcl::assign(value, out.*member);
}
template <auto member>
Status list_of(const Value& value, DockerSettings& out) {
  std::string text;
  TRY(core::hcl::assign(value, text));
  out.*member = split_list(text);
  return core::ok_status();
}

constexpr std::array kDockerOptions{
    DockerOption{"docker.endpoint", option_of<&DockerSettings::endpoint>},
    DockerOption{"docker.auth.config", option_of<&DockerSettings::auth_config>},
    DockerOption{"docker.auth.helper", option_of<&DockerSettings::auth_helper>},
    DockerOption{"docker.cleanup.image", option_of<&DockerSettings::remove_images>},
    DockerOption{"docker.cleanup.image.delay", option_of<&DockerSettings::image_delay>},
    DockerOption{"docker.cleanup.container", option_of<&DockerSettings::remove_containers>},
    DockerOption{"docker.volumes.enabled", option_of<&DockerSettings::volumes>},
    DockerOption{"driver.docker.volumes", option_of<&DockerSettings::volumes>},
    DockerOption{"docker.volumes.selinuxlabel", option_of<&DockerSettings::selinux_label>},
    DockerOption{"docker.privileged.enabled", option_of<&DockerSettings::allow_privileged>},
    DockerOption{"docker.caps.allowlist", list_of<&DockerSettings::allow_caps>},
    DockerOption{"docker.caps.whitelist", list_of<&DockerSettings::allow_caps>},
};

Status read_gc(PluginConfig& gc, DockerSettings& out) {
  TRY(gc.read("image", out.remove_images));
  TRY(gc.read("image_delay", out.image_delay));
  TRY(gc.read("container", out.remove_containers));
  return gc.read_block("dangling_containers", [&](PluginConfig& dangling) -> Status {
    TRY(dangling.read("enabled", out.end_dangling));
    TRY(dangling.read("dry_run", out.end_dangling_dry_run));
    TRY(dangling.read("period", out.dangling_period));
    TRY(dangling.read("creation_grace", out.dangling_grace));
    if (out.dangling_grace < core::limits::kDanglingGraceMin)
      return dangling.refuse("creation_grace", "must be at least 1m");
    if (out.dangling_period <= core::Duration::zero())
      return dangling.refuse("period", "must be greater than 0s");
    return core::ok_status();
  });
}

Status read_modes(PluginConfig& modes, DockerSettings& out) {
  TRY(modes.read("pid", out.allowed_pid_modes));
  TRY(modes.read("ipc", out.allowed_ipc_modes));
  TRY(modes.read("userns", out.allowed_userns_modes));
  return modes.read("uts", out.allowed_uts_modes);
}

Status read_builtin(PluginConfig& in, DockerSettings& out) {
  TRY(in.read("engine", out.engine));
  if (out.engine == "podman") out.engine = "docker";
  if (out.engine != "auto" && out.engine != "docker" && out.engine != "builtin")
    return in.refuse("engine",
                     "must be \"auto\", \"docker\" or \"builtin\", not " + core::quoted(out.engine));
  TRY(in.read("registry_mirrors", out.registry_mirrors));
  for (const auto& mirror : out.registry_mirrors)
    if (!mirror.starts_with("https://") && !mirror.starts_with("http://"))
      return in.refuse("registry_mirrors", core::quoted(mirror) + " does not begin with https:// or http://");
  TRY(in.read("insecure_registries", out.insecure_registries));
  return in.read("registry_certs_dir", out.registry_certs_dir);
}

Status read_engine(PluginConfig& in, DockerSettings& out) {
  TRY(read_builtin(in, out));
  TRY(in.read("endpoint", out.endpoint));
  TRY(in.read("socket_path", out.endpoint));
  const auto read_auth = [&](PluginConfig& auth) -> Status {
    TRY(auth.read("config", out.auth_config));
    return auth.read("helper", out.auth_helper);
  };
  TRY(in.read_block("auth", read_auth));
  return in.read_block("tls", [&](PluginConfig& tls) {
    return tls.refuse("cert", "encrypted connections to an engine are not supported by this release");
  });
}

}  // namespace

Status read_docker_config(PluginConfig& in, DockerSettings& out) {
  const auto read_volumes = [&](PluginConfig& volumes) -> Status {
    TRY(volumes.read("enabled", out.volumes));
    return volumes.read("selinuxlabel", out.selinux_label);
  };
  const auto read_logging = [&](PluginConfig& logging) -> Status {
    const auto read_options = [&](PluginConfig& config) { return config.read_rest(out.logging.config); };
    TRY(logging.read("type", out.logging.type));
    TRY(logging.read("driver", out.logging.type));  // this and `options` are the names in Podman's plugin
    TRY(logging.read_block("config", read_options));
    return logging.read_block("options", read_options);
  };
  out.configured = true;
  for (const char* name : {"allow_caps", "allow_runtimes", "allowed_devices", "pids_limit",
                           "denied_host_uids", "denied_host_gids"})
    if (in.has(name)) out.stated.insert(name);
  TRY(read_denied_ids(in, out.denied_ids));
  TRY(read_engine(in, out));
  TRY(in.read_block("gc", [&](PluginConfig& gc) { return read_gc(gc, out); }));
  TRY(in.read_block("volumes", read_volumes));
  TRY(in.read("allow_privileged", out.allow_privileged));
  TRY(in.read("allow_caps", out.allow_caps));
  TRY(in.read("allow_runtimes", out.allow_runtimes));
  TRY(in.read_block("allowed_modes", [&](PluginConfig& modes) { return read_modes(modes, out); }));
  TRY(in.read("allowed_devices", out.allowed_devices));
  for (const auto& device : out.allowed_devices)
    if ((device != "*" && !device.starts_with('/')) || device.find('*') < device.size() - 1)
      return in.refuse("allowed_devices",
                       core::quoted(device) + " is not an absolute path, with at most a * at its end");
  TRY(in.read("pids_limit", out.pids_limit));
  TRY(in.read("pull_activity_timeout", out.pull_activity_timeout));
  TRY(in.read("image_pull_timeout", out.image_pull_timeout));
  for (const auto name : docker_options_without_effect()) {
    Value unused;
    TRY(in.read(name, unused));
  }
  TRY(in.read_block("logging", read_logging));
  bool silent = !out.collect_logs;
  TRY(in.read("disable_log_collection", silent));
  out.collect_logs = !silent;
  TRY(in.read("extra_labels", out.extra_labels));
  return in.finish();
}

std::vector<std::string_view> docker_options_without_effect() {
  return {"infra_image",   "infra_image_pull_timeout", "container_exists_attempts", "nvidia_runtime",
          "oom_score_adj", "client_http_timeout",      "recover_stopped",           "dns_servers",
          "socket"};
}

Status read_docker_options(const TextMap& options, DockerSettings& out) {
  for (const auto& option : kDockerOptions) {
    const auto given = options.find(std::string(option.name));
    if (given == options.end() || given->second.empty()) continue;
    if (const auto status = option.read(Value(given->second), out); !status.ok())
      return core::invalid("client.options " + core::quoted(option.name) + ": " + status.error().detail);
    if (option.name.starts_with("docker.caps.")) out.stated.insert("allow_caps");
  }
  return core::ok_status();
}

void adopt_restrictions(DockerSettings& own, const DockerSettings& other) {
  const auto adopts = [&](const char* name) {
    return other.stated.contains(name) && !own.stated.contains(name);
  };
  const auto lacks = [](const Texts& names, const std::string& name) {
    return std::ranges::count(names, name) == 0;
  };
  if (const auto caps = core::container::capability_names(other.allow_caps);
      adopts("allow_caps") && lacks(caps, "ALL"))
    std::erase_if(own.allow_caps, [&](const auto& name) {
      return lacks(caps, core::container::capability_names({name}).front());
    });
  if (adopts("allow_runtimes"))
    std::erase_if(own.allow_runtimes, [&](const auto& name) { return lacks(other.allow_runtimes, name); });
  if (adopts("allowed_devices")) own.allowed_devices = other.allowed_devices;
  if (adopts("pids_limit")) own.pids_limit = other.pids_limit;
  if (adopts("denied_host_uids")) own.denied_ids.uids = other.denied_ids.uids;
  if (adopts("denied_host_gids")) own.denied_ids.gids = other.denied_ids.gids;
}

Status read_denied_ids(PluginConfig& in, core::container::DeniedIds& out) {
  for (const auto& [key, ranges] :
       {std::pair{"denied_host_uids", &out.uids}, {"denied_host_gids", &out.gids}}) {
    const bool given = in.has(key);
    std::string text;
    TRY(in.read(key, text));
    auto parsed = core::container::parse_id_ranges(text);
    if (!parsed.ok()) return in.refuse(key, parsed.error().detail);
    if (given) *ranges = std::move(*parsed);
  }
  return core::ok_status();
}

bool is_docker_option(std::string_view name) {
  return std::any_of(kDockerOptions.begin(), kDockerOptions.end(),
                     [&](const auto& option) { return option.name == name; });
}

}  // namespace agent::config
