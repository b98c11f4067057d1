// SPDX-License-Identifier: MPL-2.0
// Applies the operator's policy (core/container/policy.h) to the files that a job names. Errc::denied, with
// the name of the setting, if a path resolves to something that the operator does not allow.
#pragma once

#include "agent/client/alloc_dir/pinned_mounts.h"
#include "agent/client/driver.h"
#include "agent/client/drivers/docker/options.h"
#include "core/container/policy.h"

namespace agent::client::docker {

// Returns the specification of a task that was admitted, with the paths of this node: the task's directories
// and volumes are mounted, and sources, devices and seccomp profiles are resolved. `pins` gets the sources
// that must be mounted before the container is created.
core::Result<core::container::Spec> container_spec(const TaskSpec& spec, const Options& options,
                                                   const core::container::Policy& policy, Pins& pins);
// For a node without an engine: replaces the mount of an engine's socket that does not exist by an empty
// directory. Otherwise it would be created as a directory, where an engine could not listen later.
void replace_missing_sockets(Options& options);

// The path on the node, without links, for a path that a job mounts. It must resolve to something inside the
// allocation's directory. `create`: a missing one becomes a directory, as engines do it.
core::Result<std::string> own_source(const std::string& path, const TaskDirs& dirs, bool create);
// The path for the engine of a device that a job asks for. Links are resolved before it is compared with
// `allowed_devices`.
core::Result<std::string> device_path(const std::string& path, const core::container::Policy& policy);
// The JSON of the profile in "seccomp=FILE". Errors tell nothing about other kinds of files.
core::Result<std::string> seccomp_profile(const std::string& path, const TaskDirs& dirs);
// Opens the archive that `load` names. It must resolve to a file of the task or its group.
core::Result<paths::Descriptor> open_archive(const std::string& path, const TaskDirs& dirs);

// Whether later mounts below the source appear in the container.
bool propagates(const core::container::Mount& mount);

}  // namespace agent::client::docker
