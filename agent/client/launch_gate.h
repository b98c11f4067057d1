// SPDX-License-Identifier: MPL-2.0
// Holds back the last step of a task's start until core::client::Client::may_launch() allows it.
#pragma once

#include <functional>
#include <map>
#include <memory>

#include "agent/client/driver.h"

namespace agent::client {

class LaunchGate {
 public:
  explicit LaunchGate(std::function<bool(const core::client::TaskId&)> may_launch)
      : may_launch_(std::move(may_launch)) {}

  // Null if the task may be launched now. Otherwise look() calls `go` later, unless the result is destroyed.
  std::unique_ptr<SetupStep> await(const core::client::TaskId& task, std::function<void()> go);
  // Call after the steps of the client.
  void look();
  bool holds(const core::client::TaskId& task) const {
    return waiting_.contains(task) && !waiting_.at(task).expired();
  }

 private:
  std::function<bool(const core::client::TaskId&)> may_launch_;
  std::map<core::client::TaskId, std::weak_ptr<std::function<void()>>> waiting_;
};

}  // namespace agent::client
