// SPDX-License-Identifier: MPL-2.0
// Runs a command in a task, connected to this process's stdin, stdout and stderr through a WebSocket of an
// agent.
#pragma once

#include <string>

#include "cli/api.h"

namespace cli {

struct RemoteCommand {
  std::string path;  // in the API
  Api::Parameters parameters;
  bool input = true;      // forward our standard input
  bool terminal = false;  // the command gets a terminal, and ours is in raw mode
  char escape = 0;        // see Escape
};

// The command's exit code. Errc::unavailable: the agent cannot be reached; other errors say why there is no
// exit code.
core::Result<int> run_remotely(const Api& api, const RemoteCommand& command, Ui& ui);

}  // namespace cli
