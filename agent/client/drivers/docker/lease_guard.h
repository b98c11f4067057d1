// SPDX-License-Identifier: MPL-2.0
// The agent's side of the guard (executor/lease/guard.h) of one run of a container.
#pragma once

#include <optional>
#include <string>

#include "agent/client/driver.h"
#include "agent/client/drivers/docker/engine.h"
#include "core/client/container/inspection.h"
#include "net/uv/processes/process.h"

namespace agent::client::docker {

class LeaseGuard {
 public:
  // All three must outlive the object.
  LeaseGuard(net::uv::Loop& loop, const Endpoint& engine, const TaskSpec& spec)
      : loop_(loop), engine_(engine), spec_(spec) {}

  // Starts a guard if the task has a lease. It takes the place of any earlier one.
  core::Status start(const std::string& container);
  // Tells the guard, if there is one, what only the running container shows.
  // `signal` 0: the container's own stop signal.
  void on_running(const core::client::container::Inspection& found, int signal) const;
  void on_signaled() const;
  // Ends the guard. True if it has ended the container.
  bool finish() const;

 private:
  std::string mark() const;

  net::uv::Loop& loop_;
  const Endpoint& engine_;
  const TaskSpec& spec_;
  std::optional<net::uv::Process> starter_;  // ends as soon as it has forked the guard
};

}  // namespace agent::client::docker
