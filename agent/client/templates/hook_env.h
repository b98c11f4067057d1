// SPDX-License-Identifier: MPL-2.0
// The variables that tokens and `env` templates add to a task's environment. Services, checks, `alloc exec`
// and templates interpolate them too, so they are kept while the task runs and read again by the next agent.
#pragma once

#include <map>
#include <string>

#include "agent/client/driver.h"

namespace agent::client {

using HookEnv = std::map<std::string, std::string>;

// Stores the tokens among `env` in the task's control directory, if a template may render them. Blocking.
core::Status save_token_env(const core::model::Task& task, const TaskDirs& dirs, const HookEnv& env);
// For a task that an earlier agent started. Files that cannot be read are skipped.
HookEnv load_hook_env(const TaskSpec& spec);

}  // namespace agent::client
