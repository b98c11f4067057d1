// SPDX-License-Identifier: MPL-2.0
// The operator's settings for a container engine: from the plugin "docker" or "podman", or from
// `client.options`, as in earlier releases.
#pragma once

#include <set>

#include "agent/config/drivers/plugin.h"
#include "core/container/policy.h"

namespace agent::config {

struct DockerSettings : core::container::Policy {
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

  core::Duration pull_activity_timeout = std::chrono::minutes(2),
                 image_pull_timeout = std::chrono::minutes(5);

  bool collect_logs = true;
  Texts extra_labels;
  std::set<std::string> stated;  // the restrictions that the operator has set
};

core::Status read_docker_config(PluginConfig& in, DockerSettings& out);
core::Status read_docker_options(const TextMap& options, DockerSettings& out);
// Gives `own` each restriction that only `other` states, so that a job gains nothing by naming another
// driver. Permissions are not passed on.
void adopt_restrictions(DockerSettings& own, const DockerSettings& other);
core::Status read_denied_ids(PluginConfig& in, core::container::DeniedIds& out);
// Options of Nomad's drivers for Docker and Podman that have no effect here, such as "infra_image". They are
// accepted, with a warning at the start.
std::vector<std::string_view> docker_options_without_effect();
bool is_docker_option(std::string_view name);

}  // namespace agent::config
