// SPDX-License-Identifier: MPL-2.0
// mock_driver: simulates tasks by a script of events and times. For tests of planning and load with more
// tasks than the machines could run.
#pragma once

#include "agent/client/driver.h"
#include "net/uv/loop.h"

namespace agent::client {

class Mock final : public Driver {
 public:
  struct Options {
    bool enabled = false;
  };
  Mock(net::uv::Loop& loop, Options options) : loop_(loop), options_(options) {}

  std::string_view name() const override { return "mock_driver"; }
  core::model::DriverInfo fingerprint() override;
  bool has_own_root() const override { return false; }
  std::unique_ptr<RunningTask> start(TaskSpec spec, Tell tell) override;
  // The handle contains the start time, so the simulated task continues as if it had never been interrupted.
  std::unique_ptr<RunningTask> attach(TaskSpec spec, const core::json::Raw& handle, Tell tell) override;

 private:
  net::uv::Loop& loop_;
  Options options_;
};

}  // namespace agent::client
