// SPDX-License-Identifier: MPL-2.0
// Interprets a container task's options, for drivers with and without an engine.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "agent/client/driver.h"
#include "agent/client/drivers/docker/images/images.h"
#include "agent/client/drivers/docker/policy.h"

namespace agent::client::docker {

// With a port_map, the task's environment gets the ports inside the container.
core::Result<Options> options_of(TaskSpec& spec);
// Completes `options.spec` and `options.remarks`. Errc::denied if the node does not allow an option or the
// task's user. container_spec() (policy.h) follows when the container is created.
core::Status check_task(const TaskSpec& spec, Options& options, const core::container::Policy& policy,
                        const Texts& denied_users);
// The first port in the container for each label.
std::map<std::string, std::uint16_t> ports_inside(const TaskSpec& spec, const Options& options);

// Opens the archive, if the task names one.
core::Result<Images::Wanted> wanted_image(const TaskSpec& spec, const Options& options,
                                          const config::DockerSettings& settings);
// Unset if the options cannot be read yet: that is left to the start, which has all variables.
std::optional<Images::Wanted> image_to_prefetch(TaskSpec spec, const config::DockerSettings& settings);
core::Result<Images::Wanted> image_to_look_up(const std::string& ns, const ImageQuery& asked,
                                              const config::DockerSettings& settings);
SetupFailure prefetch_failure(const core::Error& error);

}  // namespace agent::client::docker
