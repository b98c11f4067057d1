// SPDX-License-Identifier: MPL-2.0
// The agent's side of a command that runs inside a task (executor/inside.h). Destroying it ends the command.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "agent/client/driver.h"
#include "agent/client/drivers/launcher.h"
#include "net/uv/loop.h"

namespace agent::client {

class InsideRun final : public CommandRun {
 public:
  static core::Result<std::unique_ptr<CommandRun>> start(net::uv::Loop& loop, const TaskProcess& task,
                                                         const InsideCommand& command,
                                                         std::function<void(CommandEnd)> done);
  ~InsideRun() override;

 private:
  struct State;
  explicit InsideRun(std::shared_ptr<State> state) : state_(std::move(state)) {}

  std::shared_ptr<State> state_;  // also owned by the process's exit callback, so that the process is reaped
};

}  // namespace agent::client
