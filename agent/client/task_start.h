// SPDX-License-Identifier: MPL-2.0
// Runs a task from the order to start it to its end: first the setup steps, one after another, then its
// driver. Calls for the started task are forwarded to the driver's object.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>

#include "agent/client/driver.h"
#include "core/client/start/steps.h"
#include "net/uv/lifetime.h"
#include "net/uv/loop.h"

namespace agent::client {

// Starts a step. Returns null if the task does not need it. The step may change the TaskSpec that the driver
// gets.
using MakeStep = std::function<std::unique_ptr<SetupStep>(TaskSpec& spec, SetupOutlets outlets)>;
using StartSteps = std::map<core::client::StartStep, MakeStep>;

class TaskStart final : public RunningTask {
 public:
  // `steps` and `driver` must outlive the object.
  TaskStart(net::uv::Loop& loop, const StartSteps& steps, Driver& driver, TaskSpec spec, Tell tell);

  void kill(int signal, core::Duration grace) override;
  core::Status signal(int signal) override;
  void give_up_start() override;
  void guard_lease() override;
  void stop_with(const StopRules& rules) override;
  void confine(const std::string& cores) override;
  ReadUse use() const override;
  std::string control_group() const override { return task_ ? task_->control_group() : std::string(); }
  core::oci::Healthcheck healthcheck() const override {
    return task_ ? task_->healthcheck() : core::oci::Healthcheck();
  }
  std::optional<TaskAddress> address() const override;
  core::Result<std::unique_ptr<CommandRun>> run_inside(const InsideCommand& command,
                                                       std::function<void(CommandEnd)> done) override;
  core::Result<std::unique_ptr<CommandSession>> open_inside(const InsideCommand& command, bool terminal,
                                                            SessionOutlets outlets) override;

 private:
  void go_on();
  void step_done(std::optional<SetupFailure> failure);
  void fail(SetupFailure failure);

  net::uv::Loop& loop_;
  const StartSteps& steps_;
  Driver& driver_;
  TaskSpec spec_;
  Tell tell_;
  StartSteps::const_iterator next_ = steps_.begin();
  std::unique_ptr<SetupStep> step_;
  std::unique_ptr<RunningTask> task_;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::client
