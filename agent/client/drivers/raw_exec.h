// SPDX-License-Identifier: MPL-2.0
// raw_exec: runs a command without isolation on the host's file system, as the agent's user or the task's.
// There are no limits; if possible, a control group is used only to find the task's processes. Disabled by
// default, because it gives every job author the agent's rights.
#pragma once

#include "agent/client/driver.h"
#include "agent/client/drivers/launcher.h"
#include "core/container/denied_ids.h"

namespace agent::client {

class RawExec final : public Driver {
 public:
  struct Options {
    bool enabled = false;
    bool no_cgroups = false;
    std::vector<std::string> denied_users = {};  // users that tasks may not run as
    core::container::DeniedIds denied_ids = {};
  };
  RawExec(net::uv::Loop& loop, Launcher& launcher, Options options);

  std::string_view name() const override { return "raw_exec"; }
  core::model::DriverInfo fingerprint() override;
  bool has_own_root() const override { return false; }
  std::unique_ptr<RunningTask> start(TaskSpec spec, Tell tell) override;
  std::unique_ptr<RunningTask> attach(TaskSpec spec, const core::json::Raw& handle, Tell tell) override;

 private:
  // Whether processes can be put into a control group on this host.
  bool gathers() const;
  std::string group_of(const TaskSpec& spec) const;

  net::uv::Loop& loop_;
  Launcher& launcher_;
  Options options_;
};

}  // namespace agent::client
