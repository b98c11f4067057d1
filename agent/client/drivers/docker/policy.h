// SPDX-License-Identifier: MPL-2.0
// Checks what containers may use of the host. Errc::denied, with the option's name, if the operator does not
// allow it.
#pragma once

#include "agent/client/driver.h"
#include "agent/client/drivers/docker/options.h"
#include "agent/config/drivers/docker.h"

namespace agent::client::docker {

// Checks all options that can be checked without reading files.
core::Status check_rights(const Options& options, const config::DockerSettings& settings);

struct Capabilities {
  Texts add, drop;
};
// Also drops the engine's default capabilities that the operator does not allow.
core::Result<Capabilities> capabilities(const Options& options, const config::DockerSettings& settings);

// The path on the node for a path that a job mounts. Relative paths are below the task's directory; /alloc,
// /local and /secrets are those of the task.
std::string path_on_node(const std::string& path, const TaskDirs& dirs);
// The same path without links. It must resolve to something inside the allocation's directory. `create`: a
// missing one becomes a directory, as engines do it.
core::Result<std::string> own_source(const std::string& path, const TaskDirs& dirs, bool create);

// The path for the engine of a device that a job asks for. Links are resolved before it is compared with
// `allowed_devices`.
core::Result<std::string> device_path(const std::string& path, const config::DockerSettings& settings);
// The JSON of the profile in "seccomp=FILE". Errors tell nothing about other kinds of files.
core::Result<std::string> seccomp_profile(const std::string& path, const TaskDirs& dirs);
// Opens the archive that `load` names. It must resolve to a file of the task or its group.
core::Result<paths::Descriptor> open_archive(const std::string& path, const TaskDirs& dirs);

}  // namespace agent::client::docker
