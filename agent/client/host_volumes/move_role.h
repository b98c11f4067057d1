// SPDX-License-Identifier: MPL-2.0
// Carries out what core::client::VolumeMover decides, and serves the volumes that leave this node.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "agent/client/host_volumes/copy/copy_source.h"
#include "agent/client/host_volumes/copy/tree_copy.h"
#include "agent/client/host_volumes/volume_plugins.h"
#include "agent/client/host_volumes/volume_records.h"
#include "agent/client/node_driver.h"
#include "core/client/disks/volume_mover.h"
#include "net/uv/step_driver.h"

namespace agent::client {

// Servers may count an allocation as ended, or not know it yet, while its tasks write to the volume.
core::Status check_volume_unused(const NodeDriver& node, const core::model::MadeVolume& volume);

class MoveRole {
 public:
  // All must outlive the role.
  struct Parts {
    net::uv::Loop& loop;
    ServerLink& link;
    NodeDriver& node;
    const VolumePlugins& plugins;
    const VolumeRecords& records;
    // The thread that also makes volumes: so a cancelled copy has ended before its volume is offered.
    std::function<net::uv::Worker&()> worker;
  };
  MoveRole(Parts parts, const core::Logger& logger);

  void follow(const std::vector<core::model::MoveOrder>& orders);

 private:
  using Mover = core::client::VolumeMover;
  void carry_out(Mover::Output& out);
  void carry_out(core::CallId call, const Mover::Prepare& prepare);
  void carry_out(core::CallId call, const Mover::Copy& pass);
  void carry_out(core::CallId call, const Mover::Discard& discard);
  void carry_out(core::CallId call, const Mover::Tell& tell);
  void end_pass(core::CallId call);
  core::Result<copy::CopySource::Offer> offer(const std::string& id, bool last) const;

  Parts parts_;
  std::set<std::string> copies_;  // ids of those that may be under way
  std::map<std::string, std::shared_ptr<copy::TreeReceiver>> receivers_;  // by id
  std::map<core::CallId, std::shared_ptr<copy::TreeCopy>> passes_;
  net::uv::StepDriver<Mover> mover_;
};

}  // namespace agent::client
