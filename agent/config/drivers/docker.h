// SPDX-License-Identifier: MPL-2.0
// The operator's settings for a container engine: from the plugin "docker" or "podman", or from
// `client.options`, as in earlier releases.
#pragma once

#include "agent/config/drivers/plugin.h"

namespace agent::config {

struct DockerSettings {
  std::string endpoint;  // empty: DOCKER_HOST, else the engine's usual socket
  std::string auth_config, auth_helper;
  bool configured = false;      // there is a plugin block
  std::string engine = "auto";  // or "docker", which means Podman for its plugin, or "builtin"

  // For pulls without an engine, which would have its own settings for these.
  Texts registry_mirrors, insecure_registries;
  std::string registry_certs_dir = "/etc/docker/certs.d";

  bool remove_images = true, remove_containers = true;  // when no task needs them any more
  core::Duration image_delay = std::chrono::minutes(3);
  bool end_dangling = true, end_dangling_dry_run = false;  // our containers without an allocation
  core::Duration dangling_period = std::chrono::minutes(5), dangling_grace = std::chrono::minutes(5);

  bool volumes = false;  // allow paths of the host, and the engine's own volumes
  std::string selinux_label;
  bool allow_privileged = false;
  Texts allow_caps = {"audit_write", "chown",  "dac_override",     "fowner",  "fsetid",
                      "kill",        "mknod",  "net_bind_service", "setfcap", "setgid",
                      "setpcap",     "setuid", "sys_chroot"};
  Texts allow_runtimes = {"runc", "nvidia"};
  Texts allowed_pid_modes, allowed_ipc_modes, allowed_userns_modes, allowed_uts_modes;  // with * for anything
  Texts allowed_devices = {"*"};  // paths on the node; * at the end matches anything
  std::int64_t pids_limit = 0;    // 0: none
  core::Duration pull_activity_timeout = std::chrono::minutes(2),
                 image_pull_timeout = std::chrono::minutes(5);

  std::string logging_type;
  TextMap logging_config;
  bool collect_logs = true;
  Texts extra_labels;
};

core::Status read_docker_config(PluginConfig& in, DockerSettings& out);
core::Status read_docker_options(const TextMap& options, DockerSettings& out);
// Options of Nomad's drivers for Docker and Podman that have no effect here, such as "infra_image". They are
// accepted, with a warning at the start.
std::vector<std::string_view> docker_options_without_effect();
bool is_docker_option(std::string_view name);

}  // namespace agent::config
