// SPDX-License-Identifier: MPL-2.0
// Runs a non-interactive command through a CommandSession, for drivers that only support sessions.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "agent/client/driver.h"
#include "net/uv/loop.h"
#include "net/uv/timer.h"

namespace agent::client {

class SessionRun final : public CommandRun {
 public:
  using Open = std::function<core::Result<std::unique_ptr<CommandSession>>(SessionOutlets)>;
  static core::Result<std::unique_ptr<CommandRun>> start(net::uv::Loop& loop, const InsideCommand& command,
                                                         std::function<void(CommandEnd)> done,
                                                         const Open& open);

 private:
  SessionRun(net::uv::Loop& loop, std::function<void(CommandEnd)> done);
  void end(CommandEnd end);

  std::function<void(CommandEnd)> done_;
  std::string output_;
  net::uv::Timer limit_;
  std::unique_ptr<CommandSession> session_;
};

}  // namespace agent::client
