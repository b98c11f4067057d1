// SPDX-License-Identifier: MPL-2.0
// Carries out what core::client::volumes::WriteWatch decides.
#pragma once

#include <memory>

#include "agent/client/node_driver.h"
#include "agent/features/volumes/client/volume_disk.h"
#include "core/features/volumes/client/write_watch.h"

namespace agent::client {

class WatchRole {
 public:
  // `node` must outlive the object.
  WatchRole(net::uv::Loop& loop, std::shared_ptr<VolumeDisk> disk, NodeDriver& node);

  void follow(const core::client::volumes::Offers& offers, core::Index epoch);
  // Before the task's driver gets it.
  void on_starting(const TaskSpec& spec, const core::client::volumes::Offers& offers);

 private:
  using Watch = core::client::volumes::WriteWatch;

  void carry_out(Watch::Output& out);

  std::shared_ptr<VolumeDisk> disk_;
  NodeDriver& node_;
  net::uv::StepDriver<Watch> watch_;
  net::uv::LazyWorker worker_;  // its own, since a move may keep that of the volumes busy for hours
  net::uv::Lifetime lifetime_;
};

}  // namespace agent::client
