// SPDX-License-Identifier: MPL-2.0
// An agent's host volumes and its part in their moves. Does what agent/client/host_volumes does.
#pragma once

#include <optional>
#include <set>

#include "core/client/disks/volume_mover.h"
#include "tests/sim/fleet/link.h"

namespace sim::fleet {

class VolumeRole {
 public:
  VolumeRole(Machine& machine, AgentProcess& process, Link& link);

  // Fetches the node's volumes if the servers have others.
  void look();

 private:
  using Mover = core::client::VolumeMover;
  void follow(const core::server::FetchedHostVolumes& fetched);
  bool make(const core::server::NodeVolume& listed);
  void carry_out(const Mover::Output& out);
  void carry_out(core::CallId call, const Mover::Prepare& prepare);
  void carry_out(core::CallId call, const Mover::Copy& pass);
  void carry_out(core::CallId call, const Mover::Discard& discard);
  void carry_out(core::CallId call, const Mover::Tell& tell);
  // The source's side of a pass.
  core::Result<Store> serve(const Mover::Copy& pass);
  core::Result<Store> fetch(const Mover::Copy& pass);
  bool is_in_use(const core::model::MadeVolume& volume) const;

  Machine& machine_;
  AgentProcess& process_;
  Link& link_;
  std::optional<std::string> known_;  // the stamp of the last list; unset if there is still something to do
  bool fetching_ = false;
  std::set<core::CallId> passes_;  // that are not cancelled
  client::Stepper<core::client::VolumeMover> mover_;
};

}  // namespace sim::fleet
