// SPDX-License-Identifier: MPL-2.0
// Starts the agent of a machine that is being set up: as a systemd service, or as a child of this command.
#pragma once

#include <memory>
#include <string>

#include "cli/call.h"

namespace cli::enroll {

class Launcher {
 public:
  virtual ~Launcher() = default;
  // Whether an agent could be started this way. Changes nothing.
  virtual core::Status check() = 0;
  virtual core::Status start() = 0;
  virtual bool runs() = 0;
  // The end of the agent's log.
  virtual std::string log_tail() = 0;
  // Stops the agent, and removes what start() has written.
  virtual void undo() = 0;
  // Makes the start permanent.
  virtual core::Status keep() = 0;
  // Returns the command's exit code. In the foreground, it waits for the agent to exit and returns the
  // agent's code.
  virtual int follow() = 0;
};

// `call` must outlive the object.
std::unique_ptr<Launcher> make_launcher(const Call& call, const std::string& configuration);

// Stops the agent that reads the configuration in this directory, whoever started it, and waits until it has
// exited. Its tasks keep running. With `for_good`, its systemd service is disabled too.
core::Status stop_agent(const std::string& configuration, bool for_good);
bool agent_runs(const std::string& configuration);

// From now on SIGINT, SIGTERM and SIGHUP do not end this process: they are noted, and follow() passes them
// on.
void catch_signals();
bool interrupted();
// Keeps follow() from passing on a SIGINT that has come. Returns false if none has.
bool drop_interrupt();

}  // namespace cli::enroll
