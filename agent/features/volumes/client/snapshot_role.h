// SPDX-License-Identifier: MPL-2.0
// Carries out what Snapshotter and StartHold of core/features/volumes/client/snapshots decide.
#pragma once

#include <functional>

#include "agent/client/node_driver.h"
#include "agent/features/volumes/client/volume_tools.h"
#include "core/features/volumes/client/snapshots/snapshotter.h"
#include "core/features/volumes/client/snapshots/start_hold.h"
#include "net/uv/step_driver.h"

namespace agent::client {

class SnapshotRole {
 public:
  // `tools` and `node` must outlive the role. `on_step`: may_start() may have changed.
  SnapshotRole(VolumeTools& tools, NodeDriver& node, std::function<void()> on_step);

  void follow(const core::client::volumes::Orders& orders);
  // Call before may_start(), for each start of a task.
  void on_starting(const core::client::TaskId& task);
  bool may_start(const core::model::Allocation& alloc) const { return hold_.machine().may_start(alloc); }

 private:
  using Snapshotter = core::client::snapshots::Snapshotter;
  using StartHold = core::client::snapshots::StartHold;

  void start(core::CallId call, const Snapshotter::Request& request);
  void carry_out(StartHold::Output& out);

  VolumeTools& tools_;
  NodeDriver& node_;
  std::function<void()> on_step_;
  net::uv::LazyWorker measurer_;
  net::uv::StepDriver<Snapshotter> snapshotter_;
  net::uv::StepDriver<StartHold> hold_;
};

}  // namespace agent::client
