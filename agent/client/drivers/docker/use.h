// SPDX-License-Identifier: MPL-2.0
// Resource use of a container. It is read from the container's control group where that can be found, because
// an engine takes up to a second for each answer, and all readers on a node wait in one queue.
#pragma once

#include <string>
#include <string_view>

#include "agent/client/driver.h"
#include "agent/client/drivers/docker/engine.h"

namespace agent::client::docker {

// `pid`: of the container's first process, as the engine says.
ReadUse use_reader(const Engine& engine, const std::string& container, std::int64_t pid);

// The path of the group that is named after the container, in the text of /proc/<pid>/cgroup. Empty if there
// is none, as when the engine runs on another host.
std::string cgroup_in(std::string_view groups, const std::string& container);
// The same for the container's first process.
std::string cgroup_of(const std::string& container, std::int64_t pid);
// From the answer to GET /containers/<id>/stats. Missing members are accepted.
core::Result<TaskUse> use_in(const std::string& stats);

}  // namespace agent::client::docker
