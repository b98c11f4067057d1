// SPDX-License-Identifier: MPL-2.0
#include "agent/features/volumes/client/snapshot_role.h"

#include <chrono>

#include "agent/client/alloc_dir/volumes.h"
#include "agent/features/volumes/client/volume_size.h"

namespace agent::client {
namespace {

namespace snapshots = core::client::snapshots;

}  // namespace

SnapshotRole::SnapshotRole(VolumeTools& tools, NodeDriver& node, std::function<void()> on_step)
    : tools_(tools),
      node_(node),
      on_step_(std::move(on_step)),
      measurer_(tools.loop, {.name = "sizes"}),
      snapshotter_(
          tools.loop,
          [this](Snapshotter::Output& out) {
            for (const auto& call : out.calls.started) start(call.id, call.request);
          },
          node.node().id),
      hold_(tools.loop, [this](StartHold::Output& out) { carry_out(out); }) {}

void SnapshotRole::follow(const core::client::volumes::Orders& orders) {
  snapshotter_.tell(orders);
  hold_.tell(orders);
}

void SnapshotRole::on_starting(const core::client::TaskId& task) {
  const auto runner = node_.runners().find(task.alloc);
  if (runner == node_.runners().end()) return;
  bool is_first = false;
  runner->second.each_task([&](const std::string& name, const core::model::TaskState& state) {
    is_first |= name == task.task && state.restarts == 0;
  });
  if (is_first) hold_.tell(StartHold::Starting{runner->second.alloc()});
}

void SnapshotRole::carry_out(StartHold::Output& out) {
  for (const auto& call : out.calls.started)
    tools_.fetch<core::model::NodeOrders>(core::server::FetchOrders{},
                                          hold_.reply_to<StartHold::Replied>(call.id));
  on_step_();
}

void SnapshotRole::start(core::CallId call, const Snapshotter::Request& request) {
  auto reply = snapshotter_.reply_to<Snapshotter::Replied>(call);
  const auto disk = tools_.disk;
  std::visit(core::Overloaded{
                 [&](const snapshots::Round& round) {
                   // The thread may be busy for a while, and a snapshot is named by the time at which it is
                   // taken.
                   tools_.worker.submit(
                       [=, asked = tools_.loop.wall(), began = std::chrono::steady_clock::now()] {
                         return run_round(*disk, disk->pool(), disk->snapshots(), round,
                                          asked + (std::chrono::steady_clock::now() - began));
                       },
                       reply);
                 },
                 [&](const Snapshotter::FindStrays& find) {
                   tools_.worker.submit([=] { return snapshots::find_strays(*disk, *find.orders); }, reply);
                 },
                 [&](const Snapshotter::Measure& asked) {
                   const auto& path = asked.volume.host_path;
                   measurer_.submit(
                       [path, is_stray = asked.is_stray, place = place_of_host_volume(path, node_.node())] {
                         return measure_directory(path, place, is_stray);
                       },
                       reply);
                 },
                 [&](const core::model::NodeInventory& inventory) { tools_.report(inventory, reply); }},
             request);
}

}  // namespace agent::client
