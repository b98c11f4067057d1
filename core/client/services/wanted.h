// SPDX-License-Identifier: MPL-2.0
// Decides which services of an allocation must be registered now: the group's services from when its
// directories exist until the allocation is to stop, and a task's services while it runs and was not asked to
// stop.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "core/client/alloc_runner.h"
#include "core/client/env/env.h"
#include "core/client/services/instance.h"

namespace core::client::services {

// An error to show to the user. An empty task stands for the group.
struct ServiceError {
  std::string task;
  std::string text;
};

struct Wanted {
  std::vector<Instance> instances;
  // Ids of services whose tasks are still being searched after a restart of the agent. If they are
  // registered, they are not removed.
  std::set<std::string> kept;
  std::vector<ServiceError> errors;
};

// What the node knows about the allocation. An empty task stands for the group.
struct Surroundings {
  std::string node_address;
  std::function<TaskEnv(const std::string& task)> env;
  std::function<std::optional<TaskAddress>(const std::string& task)> task_address;
  std::string group_address = {}, group_ipv6 = {};
  std::string advertised = {};  // see Places
};

Wanted wanted(const AllocRunner& runner, const Surroundings& node);

}  // namespace core::client::services
