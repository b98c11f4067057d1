// SPDX-License-Identifier: MPL-2.0
// The setup step that fetches a task's artifacts: starts `nomad artifacts` (process.h) for each and reports
// the result as task events. Each artifact is fetched once and kept when the task restarts, even after a
// restart of the agent.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "agent/client/artifacts/order.h"
#include "agent/client/task_start.h"
#include "agent/config/client.h"
#include "core/model/job/artifact_source.h"

namespace agent::client {

struct FetchOptions {
  config::ArtifactSettings limits = {};
  std::vector<std::string> hidden = {};  // directories of the agent; nothing is fetched from them
  bool isolate = false;                  // this host allows processes with a root of their own
  std::string file = "/proc/self/exe";
};

// REQUIRES: the settings were validated.
FetchLimits limits_for(core::model::Getter getter, const config::ArtifactSettings& settings);

MakeStep fetch_artifacts(net::uv::Loop& loop, FetchOptions options);

// Converts a path as the task sees it to a path on the host. Absolute paths start at the task's root if it
// has one of its own. Paths outside the directories of the task and its group are refused.
core::Result<std::string> host_path(const TaskDirs& dirs, bool has_own_root, const std::string& path);

}  // namespace agent::client
