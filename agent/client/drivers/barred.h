// SPDX-License-Identifier: MPL-2.0
// Wraps a driver that the operator has disabled. It starts no tasks, but still manages those that an earlier
// agent started.
#pragma once

#include <memory>

#include "agent/client/driver.h"
#include "net/uv/loop.h"

namespace agent::client {

class Barred final : public Driver {
 public:
  Barred(net::uv::Loop& loop, std::unique_ptr<Driver> driver) : loop_(loop), driver_(std::move(driver)) {}

  std::string_view name() const override { return driver_->name(); }
  core::model::DriverInfo fingerprint() override;
  bool has_own_root() const override { return driver_->has_own_root(); }
  std::unique_ptr<RunningTask> start(TaskSpec spec, Tell tell) override;
  std::unique_ptr<RunningTask> attach(TaskSpec spec, const core::json::Raw& handle, Tell tell) override {
    return driver_->attach(std::move(spec), handle, std::move(tell));
  }

 private:
  net::uv::Loop& loop_;
  std::unique_ptr<Driver> driver_;
};

}  // namespace agent::client
