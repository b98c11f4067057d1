// SPDX-License-Identifier: MPL-2.0
// qemu: runs a virtual machine from a disk image, isolated like exec. Available if the host has the program
// qemu-system-x86_64.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "agent/client/drivers/exec.h"

namespace agent::client {

class Qemu final : public Exec {
 public:
  // `image_paths`: directories on the host whose images virtual machines may use and change, besides those of
  // their task.
  Qemu(net::uv::Loop& loop, Launcher& launcher, Options options, std::vector<std::string> image_paths)
      : Exec(loop, launcher, std::move(options)), image_paths_(std::move(image_paths)) {}

  std::string_view name() const override { return "qemu"; }
  core::model::DriverInfo fingerprint() override;
  bool probe(net::uv::Worker& worker, const std::function<void()>& done) override;
  std::unique_ptr<RunningTask> start(TaskSpec spec, Tell tell) override;
  std::unique_ptr<RunningTask> attach(TaskSpec spec, const core::json::Raw& handle, Tell tell) override;

 private:
  core::Result<Program> program(const TaskSpec& spec) const override;
  core::Status adapt(const TaskSpec& spec, Launch& launch) const override;
  core::Result<std::vector<std::string>> network_of(const TaskSpec& spec) const;
  core::Status check_image(const std::string& path) const;
  std::unique_ptr<RunningTask> with_button(const TaskSpec& spec, std::unique_ptr<RunningTask> machine);

  std::vector<std::string> image_paths_;
  std::optional<core::Result<std::string>> version_;  // unset until probe() is done
};

}  // namespace agent::client
