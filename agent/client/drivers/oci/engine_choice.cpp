// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/oci/engine_choice.h"

#include <sys/stat.h>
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
  // A container's mount of the missing socket may have left a directory there.
  struct stat file {};
  if (::stat(docker::parse_endpoint(kind.endpoint)->server.host.c_str(), &file) == 0 &&
      S_ISSOCK(file.st_mode))
    return true;
  return !find_program({kind.name == "docker" ? "dockerd" : "podman"}).empty();
}

// The engine may start later than the agent, and tasks are started before it answers.
void EngineChoice::on_remapped_users(std::function<void()> found) {
  if (&chosen_ != engine_.get()) return;
  remapped_ = std::move(found);
  if (name() != "docker") return;
  const auto text = posix::read_file("/etc/docker/daemon.json");
  const auto settings = text.ok() ? core::json::parse(*text) : text.error();
  if (!settings.ok() || settings->root().kind() != core::json::Kind::object) return;
  if (const auto remap = settings->root().find("userns-remap"); remap.present && remap.value.text() != "\"\"")
    remapped_();
}

core::model::DriverInfo EngineChoice::fingerprint() {
  auto info = chosen_.fingerprint();
  const auto has = [&](const char* what) {
    return info.attributes.contains("driver." + std::string(name()) + what);
  };
  if (remapped_ && (has(".userns_remap") || has(".rootless"))) remapped_();
  return info;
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
