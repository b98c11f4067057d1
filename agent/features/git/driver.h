// SPDX-License-Identifier: MPL-2.0
// The driver `git`, which polls, builds and deploys repositories on a node whose root has allowed that. It
// takes no command from a job: each task is the program of stages.h.
#pragma once

#include "agent/client/driver.h"
#include "agent/client/drivers/launcher.h"
#include "core/features/git/model/order.h"

namespace agent::git {

class GitDriver final : public client::Driver {
 public:
  GitDriver(net::uv::Loop& loop, client::Launcher& launcher, const std::string& state_dir);

  std::string_view name() const override { return core::git::kDriver; }
  core::model::DriverInfo fingerprint() override;
  bool has_own_root() const override { return false; }
  void begin(const core::NodeId&, std::function<void()> changed) override { changed_ = std::move(changed); }
  std::unique_ptr<client::RunningTask> start(client::TaskSpec spec, client::Tell tell) override;
  std::unique_ptr<client::RunningTask> attach(client::TaskSpec spec, const core::json::Raw& handle,
                                              client::Tell tell) override;

  // Tells the servers if the permission or the programs have changed.
  void reload();

 private:
  bool is_allowed() const;
  std::string obstacle();
  core::Result<client::Launch> launch_for(const client::TaskSpec& spec);

  net::uv::Loop& loop_;
  client::Launcher& launcher_;
  std::string folder_;
  net::uv::Descriptor open_folder_{-1};  // `node allow` finds the agent by it
  std::string reported_;
  std::function<void()> changed_;
};

}  // namespace agent::git
