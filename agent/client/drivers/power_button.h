// SPDX-License-Identifier: MPL-2.0
// Shuts a virtual machine down gracefully before it is killed: sends "system_powerdown" to the emulator's
// monitor.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "agent/client/driver.h"
#include "net/uv/loop.h"
#include "net/uv/pipe.h"
#include "net/uv/stream.h"
#include "net/uv/timer.h"
#include "net/uv/unix_socket.h"

namespace agent::client {

class PowerButton final : public RunningTask {
 public:
  // `monitor`: the monitor's socket.
  PowerButton(net::uv::Loop& loop, paths::Place monitor, std::unique_ptr<RunningTask> machine);

  void kill(int signal, core::Duration grace) override;
  core::Status signal(int signal) override { return machine_->signal(signal); }
  void give_up_start() override { machine_->give_up_start(); }
  void stop_with(const StopRules& rules) override { machine_->stop_with(rules); }
  ReadUse use() const override { return machine_->use(); }
  std::string control_group() const override { return machine_->control_group(); }
  std::optional<TaskAddress> address() const override { return machine_->address(); }
  core::Result<std::unique_ptr<CommandRun>> run_inside(const InsideCommand& command,
                                                       std::function<void(CommandEnd)> done) override {
    return machine_->run_inside(command, std::move(done));
  }

 private:
  net::uv::Loop& loop_;
  paths::Place monitor_;
  std::unique_ptr<RunningTask> machine_;
  int signal_ = 0;
  net::uv::Descriptor open_{-1};
  std::optional<net::uv::UnixConnect> connect_;
  std::optional<net::uv::Stream> stream_;
  net::uv::Timer timeout_;
};

}  // namespace agent::client
