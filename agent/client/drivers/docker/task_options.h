// SPDX-License-Identifier: MPL-2.0
// Interprets a container task's options, for drivers with and without an engine.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "agent/client/driver.h"
#include "agent/client/drivers/docker/images/images.h"
#include "agent/client/drivers/docker/options.h"

namespace agent::client::docker {

// With a port_map, the task's environment gets the ports inside the container.
core::Result<Options> options_of(TaskSpec& spec);
// Errc::denied if the node does not allow an option or the task's user.
core::Status check_task(const TaskSpec& spec, const Options& options, const config::DockerSettings& settings,
                        const Texts& denied_users);

// Opens the archive, if the task names one.
core::Result<Images::Wanted> wanted_image(const TaskSpec& spec, const Options& options,
                                          const config::DockerSettings& settings);
// Unset if the options cannot be read yet: that is left to the start, which has all variables.
std::optional<Images::Wanted> image_to_prefetch(TaskSpec spec, const config::DockerSettings& settings);
SetupFailure prefetch_failure(const core::Error& error);

// Like an engine's default, the hostname is 12 hexadecimal digits unless the group has one.
std::string group_hostname(const TaskSpec& spec);
// Lines for /etc/hosts.
core::Result<std::string> extra_hosts_text(const Options& options, const std::string& gateway);
// The DNS settings of a container that is not in its group's network. The task's own options take precedence.
core::model::Dns dns_of(const TaskSpec& spec, const Options& options);
// Set if the task has options that its group's network overrides.
std::optional<core::client::TaskRemark> overridden_options(const TaskSpec& spec, const Options& options);

}  // namespace agent::client::docker
