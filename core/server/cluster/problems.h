// SPDX-License-Identifier: MPL-2.0
// Finds the problems of servers, backups and certificates.
#pragma once

#include <map>
#include <set>

#include "core/health/problem.h"
#include "core/model/view.h"
#include "core/server/cluster/diagnosis.h"
#include "core/server/cluster/peer_api.h"
#include "core/server/load/load.h"

namespace core::server {

// A server of the Raft configuration, as the leader sees it.
struct ServerContact {
  ServerId id;
  std::string name;  // with the region; empty if it is not known
  bool voter = true;
  bool heard = true;    // it has answered this leader
  Duration silent{};    // since its last answer, or since the election
  bool failed = false;  // as gossip says
  const Load* overload = nullptr;
};

// A machine that an operator has removed from the cluster.
struct RemovedServer {
  ServerId id;  // empty if it was no server by then
  std::string name;
  WallTime at;
};

struct ServerFacts {
  std::vector<ServerContact> servers;  // the leader first
  std::string region;
  std::set<ServerId> dismissed;  // an operator has just removed them, or they have left
  BackupStatus backup;
  std::vector<RemovedServer> removed = {};
};

// A server that has died stays a problem after autopilot has taken its vote, until it or another of its name
// is in contact, or until an operator removes it. That is known from `listed`, the present list.
std::vector<health::Suspicion> server_problems(const model::StateView& view, const ServerFacts& facts,
                                               const std::map<std::string, health::Problem>& listed,
                                               WallTime now);

// The servers that the stored list has as down, as far as it knows them.
std::vector<ServerHealth> missed_servers(const model::StateView& view);

// `own`: of the leader. The state knows the certificates of machines that joined with a ticket.
std::vector<health::Suspicion> certificate_problems(const model::StateView& view, const AgentFacts& own,
                                                    WallTime now);

}  // namespace core::server
