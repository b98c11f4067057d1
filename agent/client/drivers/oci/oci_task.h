// SPDX-License-Identifier: MPL-2.0
// Carries out the requests of core::client::container::OciRun for one task.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "agent/client/drivers/docker/task_options.h"
#include "agent/client/drivers/oci/hub.h"
#include "agent/client/drivers/supervised.h"
#include "core/client/container/oci_run.h"
#include "net/uv/step_driver.h"

namespace agent::client::oci {

class OciTask final : public RunningTask {
 public:
  // `settings` must outlive the task. Call start() or attach() next.
  OciTask(Hub& hub, const config::DockerSettings& settings, TaskSpec spec, docker::Options options,
          Tell tell);
  // REQUIRES: the options have passed docker::check_task(), and the hub has a runtime.
  void start();
  void attach(const core::json::Raw& handle);
  ~OciTask() override;

  void kill(int signal, core::Duration grace) override;
  core::Status signal(int signal) override;
  void give_up_start() override;
  void stop_with(const StopRules& rules) override;
  void confine(const std::string& cores) override;
  ReadUse use() const override;
  std::string control_group() const override;
  core::oci::Healthcheck healthcheck() const override;
  std::optional<TaskAddress> address() const override;
  core::Result<std::unique_ptr<CommandRun>> run_inside(const InsideCommand& command,
                                                       std::function<void(CommandEnd)> done) override;
  core::Result<std::unique_ptr<CommandSession>> open_inside(const InsideCommand& command, bool terminal,
                                                            SessionOutlets outlets) override;

 private:
  using Run = core::client::container::OciRun;

  void carry_out(Run::Output& out);
  void fetch_image(core::CallId call);
  core::Result<Preparation> preparation();
  void prepare(core::CallId call);
  void release(core::CallId call);
  void release_pins();
  void launch();
  StopRules stop_rules() const;
  Tell to_machine();
  void tell_client(core::client::Input input);
  void remark(const std::string& text);
  bool running() const { return machine_.machine().running(); }

  Hub& hub_;
  const config::DockerSettings& settings_;
  TaskSpec spec_;
  docker::Options options_;
  Tell tell_;
  std::string id_;
  core::json::Raw handle_;
  std::unique_ptr<KeptContainers::Use> kept_;  // until the run has ended
  std::unique_ptr<SetupStep> step_;            // the pull, or the wait before the launch
  images::ImageStore::Held image_;
  std::optional<ContainerLaunch> prepared_;
  std::optional<Record> record_;  // once it runs
  std::unique_ptr<Supervised> supervised_;
  net::uv::StepDriver<Run> machine_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::client::oci
