// SPDX-License-Identifier: MPL-2.0
#include "agent/client/services/mesh_sockets.h"

#include <algorithm>
#include <utility>

#include "agent/client/services/proxy_setup.h"
#include "core/model/job/connect/connect.h"

namespace agent::client::services {
namespace {

constexpr std::uint16_t kGrpcPort = 8502, kHttpPort = 8500;

template <class Is>
bool any_task(const core::model::Allocation& alloc, Is is) {
  const auto* group = alloc.job == nullptr ? nullptr : alloc.job->group(alloc.task_group);
  return group != nullptr && std::any_of(group->tasks.begin(), group->tasks.end(),
                                         [&](const auto& task) { return is(task, *group); });
}

}  // namespace

MeshSockets::MeshSockets(net::uv::Loop& loop, std::string grpc, std::string http, NodeDriver& node,
                         const core::Logger& logger)
    : loop_(loop),
      grpc_(std::move(grpc)),
      http_(std::move(http)),
      node_(node),
      log_(logger.named("services")) {
  node_.follow_allocs([this](const auto& alloc, const auto* runner) { reconcile(alloc, runner); });
}

void MeshSockets::reconcile(const core::AllocId& alloc, const core::client::AllocRunner* runner) {
  if (runner == nullptr || runner->done()) {
    sockets_.erase(alloc);
    return;
  }
  if (runner->preparing() || sockets_.contains(alloc)) return;
  auto& sockets = sockets_[alloc];
  const auto& placed = *runner->alloc();
  if (any_task(placed, [](const auto& task, const auto& group) {
        return core::model::proxied_by(task, group) != nullptr;
      }))
    open(alloc, kGrpcSocket, grpc_, kGrpcPort, sockets);
  if (asks_for_network(placed) && any_task(placed, core::model::is_native))
    open(alloc, kHttpSocket, http_, kHttpPort, sockets);
}

void MeshSockets::open(const core::AllocId& alloc, const char* name, const std::string& consul,
                       std::uint16_t port, Sockets& out) {
  const auto dirs = node_.directory(alloc).dirs_of("");
  const auto directory = dirs.place(dirs.shared + "/" + kGrpcDirectory);
  auto where = net::uv::parse_host_port(consul, port);
  auto socket = where.ok() ? SocketRelay::open(loop_, directory, name, *where)
                           : core::Result<std::unique_ptr<SocketRelay>>(where.error());
  if (socket.ok()) return out.push_back(std::move(*socket));
  LOG(log_, error, "cannot connect an allocation's tasks to Consul", {"alloc_id", alloc},
      {"error", socket.error()});
}

}  // namespace agent::client::services
