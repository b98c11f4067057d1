// SPDX-License-Identifier: MPL-2.0
// Starts `nomad executor` when the first task starts, and again if it has died.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "agent/client/executor/trial.h"
#include "agent/client/executor/wire.h"
#include "core/base/log.h"
#include "net/uv/pipe.h"
#include "net/uv/processes/process.h"

namespace agent::client {

// The agent's environment contains credentials, and supervisors run for a long time. So they get only the
// variables that are needed to load the program.
std::vector<std::string> loader_environment();

struct TaskProcess {
  std::int32_t pid = 0;
  std::string cgroup;            // relative to "nomad/"; empty if it has none
  std::optional<Identity> user;  // unset: that of the process
};
// How to start `nomad executor inside` (executor/inside.h), without its streams. `how`: its SECONDS.
net::uv::ProcessOptions inside_options(const TaskProcess& task, const std::string& how,
                                       const std::vector<std::string>& words,
                                       const std::map<std::string, std::string>& variables);

class Launcher {
 public:
  struct Options {
    std::string file = "/proc/self/exe";
    std::vector<std::string> args = {"nomad", "executor"};
  };

  Launcher(net::uv::Loop& loop, Options options, core::Logger logger);

  // What tasks can use on this host. The first call starts a process to find out, and waits for it.
  const Trial& host();

  // Starts a new supervisor. It gets copies of both descriptors and reads its Launch from the first.
  core::Status launch(const net::uv::Descriptor& connection, const net::uv::Descriptor& lock);

 private:
  core::Result<std::string> ask_host() const;
  core::Status start();
  core::Status send(int connection, int lock);

  net::uv::Loop& loop_;
  Options options_;
  core::Logger log_;
  net::uv::Descriptor socket_{-1};
  std::optional<net::uv::Process> process_;
  std::optional<Trial> host_;
};

}  // namespace agent::client
