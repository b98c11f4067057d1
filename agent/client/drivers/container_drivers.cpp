// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/container_drivers.h"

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
  // Who has restricted `docker` has restricted containers: a job gains nothing by naming another driver.
  const auto builtin = [&](const std::string& name, const config::DockerSettings& own) {
    const auto denied = settings.denied_users_of("docker");
    return std::make_unique<oci::Oci>(hub, name, own.configured ? own : settings.docker,
                                      denied.empty() ? settings.denied_users_of(name) : denied);
  };
  const auto add = [&](const Docker::Kind& kind, const config::DockerSettings& own, bool present) {
    const bool uses_engine =
        own.engine != core::model::kBuiltinEngine && (docker || podman || !settings.drivers.has("docker"));
    auto engine = present || uses_engine ? std::make_unique<Docker>(hub.loop(), kind, own,
                                                                    settings.denied_users_of(kind.name), log)
                                         : nullptr;
    out.push_back(
        std::make_unique<oci::EngineChoice>(std::move(engine), builtin(kind.name, own), uses_engine));
  };
  add(Docker::docker(), settings.docker, docker);
  add(Docker::podman(), settings.podman, podman);
  out.push_back(builtin(core::model::kOciDriver, settings.docker));
  return out;
}

}  // namespace agent::client
