// SPDX-License-Identifier: MPL-2.0
// exec: runs a command in its own root directory, as user nobody by default, with its own PID and IPC
// namespaces, few capabilities, and limits for cpu and memory. Requires root and the host's control groups;
// without them the node reports the driver as unhealthy and gets no exec tasks. Other drivers that run a
// fixed program (java, qemu) derive from it.
#pragma once

#include <map>

#include "agent/client/driver.h"
#include "agent/client/drivers/launcher.h"
#include "agent/client/drivers/processes.h"
#include "agent/client/executor/wire.h"

namespace agent::client {

class Exec : public Driver {
 public:
  struct Options {
    // Path on the host -> path in the task. Empty: a default set of system directories.
    std::map<std::string, std::string> chroot_env = {};
    // Users that tasks may not run as.
    std::vector<std::string> denied_users = {"root", "Administrator"};
    bool private_pids = true, private_ipc = true;
    std::vector<std::string> allowed_capabilities = {};  // empty: the default set
    bool host_pids = true, host_ipc = true;  // whether a task may ask for these namespaces of the host
    std::vector<std::string> hidden = {};    // files of the agent, which are covered in the task's root
    core::container::DeniedIds denied_ids = {};
  };
  Exec(net::uv::Loop& loop, Launcher& launcher, Options options);

  std::string_view name() const override { return "exec"; }
  core::model::DriverInfo fingerprint() override;
  bool has_own_root() const override { return true; }
  std::unique_ptr<RunningTask> start(TaskSpec spec, Tell tell) override;
  std::unique_ptr<RunningTask> attach(TaskSpec spec, const core::json::Raw& handle, Tell tell) override;

 protected:
  // The reason why this node cannot run such tasks; empty if it can.
  std::string hindrance();
  // Reads the driver's own options from the task's configuration and returns the program to run.
  virtual core::Result<Program> program(const TaskSpec& spec) const { return program_of(spec, name()); }
  // Last changes to the Launch before the task starts.
  virtual core::Status adapt(const TaskSpec&, Launch&) const { return core::ok_status(); }
  net::uv::Loop& loop() const { return loop_; }

 private:
  core::Result<Launch> isolated_launch(const TaskSpec& spec) const;
  core::Result<Isolation> isolation_of(const TaskSpec& spec) const;

  net::uv::Loop& loop_;
  Launcher& launcher_;
  Options options_;
};

}  // namespace agent::client
