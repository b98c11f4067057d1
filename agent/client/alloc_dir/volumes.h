// SPDX-License-Identifier: MPL-2.0
// The volumes that tasks mount: host volumes, which are directories that the node offers by name, and
// volumes that were mounted on the node for the allocation.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "agent/client/alloc_dir/alloc_volumes.h"
#include "agent/client/driver.h"
#include "agent/config/client.h"
#include "core/model/node/node.h"

namespace agent::client {

// The host volumes of the node's configuration, each with its canonical path. Returns an error if a path does
// not exist.
core::Result<std::map<std::string, core::model::HostVolume>> host_volumes(
    const std::vector<config::HostVolume>& configured);

// A volume may be inside another one, whose tasks can change that part of its path.
paths::Place place_of_host_volume(const std::string& path, const core::model::Node& node);

// The volumes that a task mounts, with their paths on the node. Returns an error for a volume that the node
// no longer offers.
core::Result<std::vector<TaskVolume>> volumes_of(const core::model::Allocation& alloc,
                                                 const core::model::Task& task,
                                                 const core::client::TaskEnv& env,
                                                 const core::model::Node& node,
                                                 const MountedVolumes& mounted = {});

// See TaskSpec::seedable.
std::map<std::string, paths::Place> seedable_volumes(const core::model::Allocation& alloc,
                                                     const core::model::Node& node);

}  // namespace agent::client
