// SPDX-License-Identifier: MPL-2.0
// The driver `docker` or `podman` of a node: an engine's or the built-in one. The choice is made when the
// agent starts and does not depend on whether the engine answers. A running task stays with what started it.
#pragma once

#include <memory>
#include <utility>

#include "agent/client/drivers/docker/docker.h"

namespace agent::client::oci {

// Whether the engine is configured or installed.
bool has_engine(const Docker::Kind& kind, const config::DockerSettings& settings);

class EngineChoice final : public Driver, public images::Exporter {
 public:
  // `engine` is null if the node has none.
  EngineChoice(std::unique_ptr<Driver> engine, std::unique_ptr<Driver> builtin, bool uses_engine)
      : engine_(std::move(engine)),
        builtin_(std::move(builtin)),
        chosen_(uses_engine ? *engine_ : *builtin_) {}

  std::string_view name() const override { return chosen_.name(); }
  core::model::DriverInfo fingerprint() override;
  void begin(const core::NodeId& node, std::function<void()> changed) override {
    chosen_.begin(node, std::move(changed));
  }
  bool has_own_root() const override { return true; }
  bool has_own_image() const override { return true; }
  std::unique_ptr<SetupStep> prefetch(TaskSpec spec, SetupOutlets outlets) override {
    return chosen_.prefetch(std::move(spec), std::move(outlets));
  }
  core::Result<std::unique_ptr<SetupStep>> look_up(const std::string& ns, const ImageQuery& asked,
                                                   LookupOutlets outlets) override {
    return chosen_.look_up(ns, asked, std::move(outlets));
  }
  std::unique_ptr<SetupStep> export_image(images::ExportRequest request,
                                          net::uv::Done<images::Exported> done) override {
    return dynamic_cast<images::Exporter&>(chosen_).export_image(std::move(request), std::move(done));
  }
  std::unique_ptr<RunningTask> start(TaskSpec spec, Tell tell) override;
  std::unique_ptr<RunningTask> attach(TaskSpec spec, const core::json::Raw& handle, Tell tell) override;

  // Called whenever the engine turns out to be rootless or to have userns-remap, also at once if its settings
  // say so.
  void on_remapped_users(std::function<void()> found);

 private:
  std::unique_ptr<Driver> engine_, builtin_;
  Driver& chosen_;
  std::function<void()> remapped_;
};

}  // namespace agent::client::oci
