// SPDX-License-Identifier: MPL-2.0
// Finds the data that Docker Compose has kept for a project, where the project's job would start on new,
// empty volumes.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "core/base/fields.h"
#include "core/features/compose/job/translate.h"
#include "core/features/volumes/model/docker_container.h"

namespace core::compose {

using model::DockerContainer;

struct DockerData {
  std::set<std::string> volumes;
  std::vector<DockerContainer> containers;  // of the project
};

struct DockerImport {
  std::string volume, source;
  // A node that suits all services that must run on the volume's node. Empty if none is known.
  NodeId node;
};

// The names of the host volumes that the job's instances mount, and create if they are missing.
std::set<std::string> created_volumes(const model::Job& job);
// The volumes that `next` would create empty although Docker has data for them. `existing` maps the names of
// the namespace's host volumes to their nodes.
std::vector<DockerImport> docker_imports(const Translation& next,
                                         const std::map<std::string, NodeId>& existing,
                                         const DockerData& docker);
// "SERVICE: NAME" for each container that has written to one of `imports`, and would get another host name.
std::vector<std::string> lost_hostnames(const model::Job& next, const std::vector<DockerImport>& imports,
                                        const DockerData& docker);

}  // namespace core::compose
