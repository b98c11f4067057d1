// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/oci/engine_choice.h"

#include <unistd.h>

#include <cstdlib>

#include "agent/client/drivers/oci/runtime.h"
#include "agent/client/executor/wire.h"
#include "agent/client/posix.h"

namespace agent::client::oci {

bool has_engine(const Docker::Kind& kind, const config::DockerSettings& settings) {
  const char* variable = std::getenv(kind.variable.c_str());
  if (settings.engine == "docker" || !settings.endpoint.empty() || (variable != nullptr && *variable != '\0'))
    return true;
  return posix::exists(docker::parse_endpoint(kind.endpoint)->server.host) ||
         !find_program({kind.name == "docker" ? "dockerd" : "podman"}).empty();
}

// Only a task without an engine has a supervisor, whose lock file tells the two kinds apart.
std::unique_ptr<RunningTask> EngineChoice::start(TaskSpec spec, Tell tell) {
  if (&chosen_ == engine_.get())
    for (const char* name : {kLockFile, kBegunFile, kExitFile})
      ::unlink((spec.dirs.control + "/" + name).c_str());
  return chosen_.start(std::move(spec), std::move(tell));
}

std::unique_ptr<RunningTask> EngineChoice::attach(TaskSpec spec, const core::json::Raw& handle, Tell tell) {
  const bool supervised = posix::exists(spec.dirs.control + "/" + kLockFile);
  auto& owner = supervised || !engine_ ? *builtin_ : handle.given() ? *engine_ : chosen_;
  return owner.attach(std::move(spec), handle, std::move(tell));
}

}  // namespace agent::client::oci
