// SPDX-License-Identifier: MPL-2.0
// docker and podman: tasks are containers of an engine on this host, controlled over its socket. Containers
// continue while the agent is away, and requests are repeated while the engine is away.
#pragma once

#include <memory>
#include <string>

#include "agent/client/drivers/docker/container_task.h"
#include "agent/client/drivers/docker/health.h"
#include "agent/client/drivers/docker/images/engine_images.h"
#include "agent/client/drivers/docker/remains.h"

namespace agent::client {

class Docker final : public Driver, public images::Exporter {
 public:
  struct Kind {
    std::string name;      // "docker"
    std::string variable;  // environment variable with the endpoint, if the settings have none
    std::string endpoint;  // default endpoint
  };
  static Kind docker() { return {"docker", "DOCKER_HOST", "unix:///var/run/docker.sock"}; }
  static Kind podman() { return {"podman", "CONTAINER_HOST", "unix:///run/podman/podman.sock"}; }

  Docker(net::uv::Loop& loop, Kind kind, config::DockerSettings settings,
         std::vector<std::string> denied_users, KeptContainers& kept, const std::string& state_dir,
         core::Logger logger);

  std::string_view name() const override { return kind_.name; }
  core::model::DriverInfo fingerprint() override;
  void begin(const core::NodeId& node, std::function<void()> changed) override;
  bool has_own_root() const override { return true; }
  bool has_own_image() const override { return true; }
  std::unique_ptr<SetupStep> prefetch(TaskSpec spec, SetupOutlets outlets) override;
  core::Result<std::unique_ptr<SetupStep>> look_up(const std::string& ns, const ImageQuery& asked,
                                                   LookupOutlets outlets) override;
  std::unique_ptr<SetupStep> export_image(images::ExportRequest request,
                                          net::uv::Done<images::Exported> done) override {
    return images_.export_image(std::move(request), std::move(done));
  }
  std::unique_ptr<RunningTask> start(TaskSpec spec, Tell tell) override;
  std::unique_ptr<RunningTask> attach(TaskSpec spec, const core::json::Raw& handle, Tell tell) override;

  // For the tasks that start from now on.
  void set_policy(core::container::Policy policy);

 private:
  void remove_kept(const std::string& name, net::uv::Done<core::Unit> done);
  void look();
  void look_closely();
  void take(const docker::EngineFound& found);

  net::uv::Loop& loop_;
  Kind kind_;
  config::DockerSettings settings_;
  std::vector<std::string> denied_users_;
  core::Logger log_;
  core::Result<docker::Endpoint> endpoint_;
  docker::Engine engine_;
  docker::EngineImages engine_images_;
  docker::Images images_;
  docker::Holders holders_;
  docker::Health health_;
  net::uv::Worker files_, looks_;
  docker::Hub hub_;
  std::unique_ptr<docker::Remains> remains_;
  std::function<void()> changed_;
  std::optional<net::uv::Timer> timer_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::client
