// SPDX-License-Identifier: MPL-2.0
// The agent's side of an interactive command inside a task (executor/attended.h). Destroying it ends the
// command.
#pragma once

#include <memory>
#include <string>

#include "agent/client/driver.h"
#include "agent/client/drivers/launcher.h"
#include "net/uv/loop.h"

namespace agent::client {

class InsideSession final : public CommandSession {
 public:
  static core::Result<std::unique_ptr<CommandSession>> start(net::uv::Loop& loop, const TaskProcess& task,
                                                             const InsideCommand& command, bool terminal,
                                                             SessionOutlets outlets);
  ~InsideSession() override;

  bool input(core::Bytes bytes) override;
  void end_input() override;
  void resize(std::uint16_t rows, std::uint16_t columns) override;
  void pause() override;
  void resume() override;

 private:
  struct State;
  explicit InsideSession(std::shared_ptr<State> state) : state_(std::move(state)) {}

  std::shared_ptr<State> state_;  // also owned by the process's exit callback, so that the process is reaped
};

}  // namespace agent::client
