// SPDX-License-Identifier: MPL-2.0
#include "agent/client/task_sockets.h"

#include <unistd.h>

#include <utility>

#include "agent/client/identities/token_file.h"
#include "core/model/job/identity.h"

namespace agent::client {
namespace {

constexpr const char* kApiSocket = "api.sock";

// As in Nomad, a task's user has the socket for himself. Users of containers may be unknown to this host, so
// without a user in the job anybody who sees the file can connect: each request needs a token anyway.
Owner socket_owner(const core::model::Task& task) {
  if (!task.user.empty() && ::geteuid() == 0)
    if (const auto user = token_owner(task); user.ok() && user->uid) return *user;
  return {.mode = 0666, .uid = {}, .gid = {}};
}

}  // namespace

MakeStep TaskSockets::step() {
  return [this](TaskSpec& spec, const SetupOutlets& outlets) -> std::unique_ptr<SetupStep> {
    if (const auto opened = open(spec.id, *spec.task, spec.dirs); !opened.ok())
      outlets.tell("Task API", "Cannot open the Task API socket: " + opened.error().detail);
    return nullptr;
  };
}

void TaskSockets::serve(NodeDriver& node) {
  node_ = &node;
  node.follow_tasks([this](const core::client::TaskTransition& transition) { on_transition(transition); });
}

// A task that this agent has started has its socket already.
void TaskSockets::on_transition(const core::client::TaskTransition& transition) {
  using Kind = core::client::TaskTransition::Kind;
  const auto& id = transition.task;
  if (transition.kind == Kind::stopped) sockets_.erase(id);
  const auto* task = core::client::task_of(*transition.alloc, id.task);
  if (transition.kind != Kind::started || task == nullptr) return;
  if (const auto opened = open(id, *task, node_->directory(id.alloc).dirs_of(id.task)); !opened.ok())
    LOG(log_, warn, "a task has no socket for the HTTP API", {"alloc_id", id.alloc}, {"task", id.task},
        {"error", opened.error()});
}

core::Status TaskSockets::open(const core::client::TaskId& id, const core::model::Task& task,
                               const TaskDirs& dirs) {
  if (sockets_.contains(id)) return core::ok_status();
  TRY(auto socket, SocketFile::open(loop_, dirs.place(dirs.secrets), kApiSocket, socket_owner(task),
                                    [this, alloc = id.alloc](net::uv::Stream stream) {
                                      if (answer_) answer_(alloc, std::move(stream));
                                    }));
  sockets_.emplace(id, std::move(socket));
  return core::ok_status();
}

}  // namespace agent::client
