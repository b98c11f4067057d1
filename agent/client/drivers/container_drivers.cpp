// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/container_drivers.h"

#include <algorithm>
#include <utility>

#include "agent/client/drivers/oci/engine_choice.h"
#include "agent/client/drivers/oci/oci.h"
#include "core/model/job/containers.h"

namespace agent::client {

std::vector<std::unique_ptr<Driver>> container_drivers(oci::Hub& hub, const config::DriverSettings& settings,
                                                       const core::Logger& log) {
  const bool docker = oci::has_engine(Docker::docker(), settings.docker),
             podman = oci::has_engine(Docker::podman(), settings.podman);
  std::vector<std::unique_ptr<Driver>> out;
  // A restriction of `docker` applies to all container drivers: a job gains nothing by naming another driver.
  const auto builtin = [&](const std::string& name, const config::DockerSettings& own) {
    const auto denied = settings.denied_users_of("docker");
    return std::make_unique<oci::Oci>(hub, name, own.configured ? own : settings.docker,
                                      denied.empty() ? settings.denied_users_of(name) : denied);
  };
  const auto choose = [&](const Docker::Kind& kind, const config::DockerSettings& own, bool present) {
    const bool uses_engine =
        own.engine != core::model::kBuiltinEngine && (docker || podman || !settings.drivers.has("docker"));
    auto engine = present || uses_engine ? std::make_unique<Docker>(hub.loop(), kind, own,
                                                                    settings.denied_users_of(kind.name), log)
                                         : nullptr;
    return std::make_unique<oci::EngineChoice>(std::move(engine), builtin(kind.name, own), uses_engine);
  };
  auto of_docker = choose(Docker::docker(), settings.docker, docker);
  auto own = builtin(core::model::kOciDriver, settings.docker);
  if (std::ranges::count(settings.drivers.allowed, core::model::kOciDriver) == 0)
    of_docker->on_remapped_users([driver = own.get()] {
      driver->withdraw(
          "Docker has userns-remap on this node, and containers without an engine do not; to allow them, "
          "name "
          "oci in driver.allowlist");
    });
  out.push_back(std::move(of_docker));
  out.push_back(choose(Docker::podman(), settings.podman, podman));
  out.push_back(std::move(own));
  return out;
}

}  // namespace agent::client
