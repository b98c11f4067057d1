// SPDX-License-Identifier: MPL-2.0
// Whether the cluster can spare a machine, and whether it has recovered from a restart.
#pragma once

#include <string>
#include <vector>

#include "core/features/maintenance/model/campaign.h"
#include "core/raft/raft.h"

namespace core::maintenance {

struct ServerState {
  ServerId id = {};
  std::string name = {};
  bool voter = true, leader = false, healthy = true;
};
using Servers = std::vector<ServerState>;
// REQUIRES: the report is the leader's.
Servers servers_of(const raft::StatusReport& raft, const model::StateView& view, Instant now);

// False for a machine that was removed.
bool is_member(const model::StateView& view, const Servers& servers, const MachineStatus& machine);
bool is_up(const model::StateView& view, const Servers& servers, const MachineStatus& machine);
// The members that have allowed maintenance, by name: first the clients, then the servers, and last the
// leader.
std::vector<const Machine*> machines_of(const model::StateView& view, const Servers& servers);

Baseline baseline_of(const model::StateView& view, const std::vector<Current>& machines);

// Each returns the first thing that is amiss, as a clause; empty if there is none.
std::string check_servers(const Servers& servers);
std::string check_recovered(const model::StateView& view, const Servers& servers, const Campaign& campaign);

}  // namespace core::maintenance
