// SPDX-License-Identifier: MPL-2.0
// Reads the resource use of all tasks on a worker, for their gauges. For hundreds of tasks,
// thousands of files in /proc and of control groups are read, which would block the loop.
#pragma once

#include <optional>

#include "agent/client/node_driver.h"
#include "agent/client/usage/task_gauges.h"
#include "net/uv/lifetime.h"
#include "net/uv/worker.h"

namespace agent::client {

class UseReadings {
 public:
  explicit UseReadings(net::uv::Loop& loop) : loop_(loop) {}
  // Without gauges nothing is read.
  void publish(TaskGauges gauges) { gauges_.emplace(std::move(gauges)); }
  // Called once per collection interval. Does nothing while the previous read is still running.
  void read(const NodeDriver& driver, net::uv::Worker& files);

 private:
  struct Used {
    core::model::AllocPtr alloc;
    std::string task;
    TaskUse use;
  };
  void set_gauges(const std::vector<Used>& all);

  net::uv::Loop& loop_;
  std::optional<TaskGauges> gauges_;
  bool reading_ = false;
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::client
