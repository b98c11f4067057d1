// SPDX-License-Identifier: MPL-2.0
// Creates the body of POST /containers/create for a task.
#pragma once

#include <string>

#include "agent/client/alloc_dir/pinned_mounts.h"
#include "agent/client/driver.h"
#include "agent/client/drivers/docker/options.h"
#include "agent/config/drivers/docker.h"
#include "core/client/container/inspection.h"

namespace agent::client::docker {

inline constexpr const char* kAllocLabel = "com.hashicorp.nomad.alloc_id";
inline constexpr const char* kNodeLabel = "com.hashicorp.nomad.node_id";
using core::client::container::kRunLabel;

struct Making {
  const TaskSpec& spec;
  const Options& options;
  const config::DockerSettings& settings;
  const std::string& image;  // its name, which `docker ps` shows
  std::string joins = {};    // network mode for joining the group's network; empty: as the task's options say
  bool podman = false;
  Pins& pins;  // gets the sources that must be mounted before the container is created
};

// Checks files that the task mounts. Errc::denied: the node does not allow an option. Errc::invalid: an
// option is wrong.
core::Result<std::string> create_body(const Making& making);
// "<task>-<allocation>". Only one container at a time can have it.
std::string container_name(const core::client::TaskId& id);

// Ports that the engine must publish.
struct Published {
  std::string label, ip;
  std::int64_t outside = 0, inside = 0;
};
core::Result<std::vector<Published>> published_ports(const TaskSpec& spec, const Options& options);
bool has_own_network(const Options& options);
// Whether the container joins its group's network, which is separate from the node's.
bool is_in_group_network(const TaskSpec& spec, const Options& options);

}  // namespace agent::client::docker
