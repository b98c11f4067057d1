// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/container_drivers.h"

#include <algorithm>
#include <utility>

#include "agent/client/drivers/oci/engine_choice.h"
#include "agent/client/drivers/oci/oci.h"
#include "core/model/job/containers.h"

namespace agent::client {

std::vector<std::unique_ptr<Driver>> container_drivers(oci::Hub& hub, const config::DriverSettings& settings,
                                                       GrantFolder& grants, const core::Logger& log) {
  const bool docker = oci::has_engine(Docker::docker(), settings.docker),
             podman = oci::has_engine(Docker::podman(), settings.podman);
  std::vector<std::unique_ptr<Driver>> out;
  const auto builtin = [&](const std::string& name, const config::DockerSettings& own) {
    const auto& used = own.configured ? own : settings.docker;
    auto driver = std::make_unique<oci::Oci>(hub, name, used, settings.denied_users_of(name));
    grants.follow(used, std::bind_front(&oci::Oci::set_policy, driver.get()));
    return driver;
  };
  const auto choose = [&](const Docker::Kind& kind, const config::DockerSettings& own, bool present) {
    const bool uses_engine =
        own.engine != core::model::kBuiltinEngine && (docker || podman || !settings.drivers.has("docker"));
    auto engine = present || uses_engine
                      ? std::make_unique<Docker>(hub.loop(), kind, own, settings.denied_users_of(kind.name),
                                                 hub.kept(), hub.state_dir(), log)
                      : nullptr;
    if (engine) grants.follow(own, std::bind_front(&Docker::set_policy, engine.get()));
    return std::make_unique<oci::EngineChoice>(std::move(engine), builtin(kind.name, own), uses_engine);
  };
  auto of_docker = choose(Docker::docker(), settings.docker, docker);
  auto of_podman = choose(Docker::podman(), settings.podman, podman);
  auto own = builtin(core::model::kOciDriver, settings.docker);
  // A job must not get around the node's engine by naming `oci`.
  if (std::ranges::count(settings.drivers.allowed, core::model::kOciDriver) == 0) {
    const auto withdraw = [driver = own.get()](const std::string& reason) {
      driver->withdraw(reason + "; to allow containers without an engine, name oci in driver.allowlist");
    };
    const auto remapped = [withdraw] {
      withdraw("the engine of this node is rootless or has userns-remap, and the driver oci is not");
    };
    of_docker->on_remapped_users(remapped);
    if (podman && !docker && settings.docker.engine != core::model::kBuiltinEngine) {
      of_podman->on_remapped_users(remapped);
      if (!settings.drivers.has("podman"))
        withdraw("Podman is the engine of this node, and its driver is not allowed");
    }
  }
  out.push_back(std::move(of_docker));
  out.push_back(std::move(of_podman));
  out.push_back(std::move(own));
  return out;
}

}  // namespace agent::client
