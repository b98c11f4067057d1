// SPDX-License-Identifier: MPL-2.0
// Which drivers and users the operator allows to tasks. `client.options` says it in the spellings of every
// release. `plugin` blocks say the same since 0.9, and take precedence.
#pragma once

#include <string_view>

#include "agent/config/config.h"
#include "agent/config/drivers/docker.h"

namespace agent::config {

struct Choice {   // by name; denied wins over allowed
  Texts allowed;  // empty: all
  Texts denied;
  bool has(std::string_view name) const;
};

// For drivers whose tasks have a root directory of their own.
struct IsolationSettings {
  bool private_pids = true, private_ipc = true;
  bool host_pids = true, host_ipc = true;  // whether a task may ask for these namespaces of the host
  Texts allowed_capabilities;              // empty: the default set
  core::container::DeniedIds denied_ids;
};

struct DriverSettings {
  Choice drivers, fingerprints;
  Texts denied_users;     // no task may run as these users...
  Texts checked_drivers;  // ...with these drivers
  bool raw_exec = false, raw_exec_no_cgroups = false, mock_driver = false;
  core::container::DeniedIds raw_exec_denied_ids;
  IsolationSettings exec, java, qemu;
  Texts image_paths;  // qemu: directories with images, beside those of the task
  DockerSettings docker, podman;

  // The users that `driver`'s tasks may not run as.
  Texts denied_users_of(std::string_view driver) const;
};

// Errc::invalid: a value cannot be used, or a driver of this release has no such option.
core::Result<DriverSettings> driver_settings(const Config& config);

// One sentence for each option and plugin in `layer` that has no effect.
Texts unused_driver_settings(const Config& layer);

}  // namespace agent::config
