// SPDX-License-Identifier: MPL-2.0
// What can be said about a job's containers before a node is chosen. Values with ${...} are not judged.
#pragma once

#include "core/container/options.h"
#include "core/model/job/job.h"

namespace core::container {

// Fails for a label in `ports` or `port_map` for which every node would refuse the task.
Status check_port_labels(const Options& options, const model::TaskGroup& group, const model::Task& task);
// One sentence for each option that does something else than its author may expect.
Texts option_warnings(const Options& options, const model::TaskGroup& group, const model::Task& task);

// The address of the bridge docker0, at which jobs for Docker expect the node.
inline constexpr const char* kDockerBridgeAddress = "172.17.0.1";
// Whether it is in the task's settings, or in the DNS settings of its group.
bool names_docker_bridge(const model::TaskGroup& group, const model::Task& task);
// `nodes`: "this node does not have".
std::string docker_bridge_warning(std::string_view nodes);

}  // namespace core::container
