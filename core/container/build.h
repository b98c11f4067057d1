// SPDX-License-Identifier: MPL-2.0
// Makes the specification of a task's container.
#pragma once

#include "core/container/options.h"
#include "core/container/policy.h"

namespace core::container {

using Networks = std::vector<model::NetworkResource>;

// What the scheduler and the node have given the task.
struct Placement {
  TextMap env;
  std::string user;
  model::Resources resources;
  std::string cores;                             // those that the task may use, "0-3"; empty: all
  std::int64_t node_mhz = 0, node_cores = 0;     // zero: unknown
  Networks group_networks;                       // with their ports
  std::string group_name_space, group_hostname;  // the file is empty if the group has the node's network
  model::Dns group_dns;
  Texts cluster_dns;  // the servers for a bridge that names none
};

// Completes `options.spec` and checks it against the policy. The sources of binds, devices and seccomp
// profiles stay as the job names them. Errc::denied: the node does not allow an option. Errc::invalid: an
// option is wrong.
Status admit(Options& options, const Placement& placement, const Policy& policy);

// The ports that a container with a network of its own publishes. Fails for a label that names no port.
Result<std::vector<Port>> published_ports(const Options& options, const Networks& of_group,
                                          const Networks& of_task);

}  // namespace core::container
