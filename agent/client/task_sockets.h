// SPDX-License-Identifier: MPL-2.0
// The task API: a Unix socket secrets/api.sock in each task's directory, on which the agent's HTTP API
// answers. It is there before the task starts, and goes away when the task has ended. After a restart the
// agent opens the sockets of running tasks again.
#pragma once

#include <functional>
#include <map>

#include "agent/client/alloc_dir/socket_file.h"
#include "agent/client/node_driver.h"
#include "agent/client/task_start.h"
#include "core/base/log.h"
#include "core/client/io.h"
#include "net/uv/loop.h"
#include "net/uv/stream.h"

namespace agent::client {

class TaskSockets {
 public:
  using OnConnection = std::function<void(const core::AllocId&, net::uv::Stream)>;

  TaskSockets(net::uv::Loop& loop, const core::Logger& logger)
      : loop_(loop), log_(logger.named("task-api")) {}

  // The setup step of tasks that opens their socket.
  MakeStep step();
  // Follows the tasks of the node, which must outlive this.
  void serve(NodeDriver& node);
  // Sets the handler of the sockets. Until then connections are closed.
  void on_connection(OnConnection answer) { answer_ = std::move(answer); }

 private:
  void on_transition(const core::client::TaskTransition& transition);
  core::Status open(const core::client::TaskId& id, const core::model::Task& task, const TaskDirs& dirs);

  net::uv::Loop& loop_;
  core::Logger log_;
  NodeDriver* node_ = nullptr;
  OnConnection answer_;
  std::map<core::client::TaskId, SocketFile> sockets_;
};

}  // namespace agent::client
