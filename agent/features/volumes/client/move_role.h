// SPDX-License-Identifier: MPL-2.0
// Carries out what core::client::VolumeMover decides.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "agent/client/copy/copy_source.h"
#include "agent/client/copy/tree_copy.h"
#include "agent/client/node_driver.h"
#include "agent/features/volumes/client/replica_role.h"
#include "agent/features/volumes/client/volume_tools.h"
#include "core/features/volumes/client/volume_mover.h"
#include "net/uv/step_driver.h"

namespace agent::client {

class MoveRole {
 public:
  // All three must outlive the role.
  MoveRole(VolumeTools& tools, NodeDriver& node, ReplicaRole& replicas, const core::Logger& logger);

  void follow(const std::vector<core::model::MoveOrder>& orders);

 private:
  using Mover = core::client::VolumeMover;
  void carry_out(Mover::Output& out);
  void carry_out(core::CallId call, const Mover::FetchImages& fetch);
  void carry_out(core::CallId call, const Mover::Prepare& prepare);
  void carry_out(core::CallId call, const Mover::Copy& pass);
  void carry_out(core::CallId call, const Mover::Seal& seal);
  void carry_out(core::CallId call, const Mover::Discard& discard);
  void carry_out(core::CallId call, const Mover::Tell& tell);
  void end_pass(core::CallId call);

  VolumeTools& tools_;
  NodeDriver& node_;
  std::map<std::string, std::vector<std::unique_ptr<SetupStep>>> images_;  // that are held, by the move's id
  ReplicaRole& replicas_;
  std::set<std::string> copies_;  // ids of those that may be under way
  std::map<std::string, std::shared_ptr<copy::TreeReceiver>> receivers_;  // by id
  std::map<core::CallId, std::shared_ptr<copy::TreeCopy>> passes_;
  net::uv::StepDriver<Mover> mover_;
};

}  // namespace agent::client
