// SPDX-License-Identifier: MPL-2.0
// The driver for containers without an engine. It is `oci`, and stands in for `docker` and `podman`.
#pragma once

#include <memory>
#include <string>
#include <utility>

#include "agent/client/driver.h"
#include "agent/client/drivers/oci/hub.h"

namespace agent::client::oci {

class Oci final : public Driver, public images::Exporter {
 public:
  Oci(Hub& hub, std::string name, config::DockerSettings settings, docker::Texts denied_users)
      : hub_(hub),
        name_(std::move(name)),
        settings_(std::move(settings)),
        denied_users_(std::move(denied_users)) {}

  std::string_view name() const override { return name_; }
  core::model::DriverInfo fingerprint() override;
  void begin(const core::NodeId&, std::function<void()> changed) override {
    hub_.on_change(changed_ = std::move(changed));
  }
  bool has_own_root() const override { return true; }
  bool has_own_image() const override { return true; }
  std::unique_ptr<SetupStep> prefetch(TaskSpec spec, SetupOutlets outlets) override;
  core::Result<std::unique_ptr<SetupStep>> look_up(const std::string& ns, const ImageQuery& asked,
                                                   LookupOutlets outlets) override;
  std::unique_ptr<SetupStep> export_image(images::ExportRequest request,
                                          net::uv::Done<images::Exported> done) override {
    return hub_.images().export_image(std::move(request), std::move(done));
  }
  std::unique_ptr<RunningTask> start(TaskSpec spec, Tell tell) override;
  std::unique_ptr<RunningTask> attach(TaskSpec spec, const core::json::Raw& handle, Tell tell) override;

  // From now on the driver starts no task, and reports `reason`.
  void withdraw(std::string reason);
  // For the tasks that start from now on.
  void set_policy(core::container::Policy policy) {
    static_cast<core::container::Policy&>(settings_) = std::move(policy);
    if (changed_) changed_();
  }

 private:
  core::Status usable();

  Hub& hub_;
  std::string name_;
  config::DockerSettings settings_;
  docker::Texts denied_users_;
  std::string withdrawn_;
  std::function<void()> changed_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::client::oci
