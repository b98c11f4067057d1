// SPDX-License-Identifier: MPL-2.0
// What a new leader knows about nodes before it has heard from them: which ones are probably dead, and which
// ones may need long to find a restored cluster. core/leader/heartbeats.h does the waiting.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "core/model/view.h"

namespace core::server {

// A server of this region that gossip has seen fail or leave.
struct FailedServer {
  ServerId id;
  std::string name;  // of its agent, without the region
  friend bool operator==(const FailedServer&, const FailedServer&) = default;
};

// See HeartbeatTracker::suspect().
struct Suspects {
  std::set<NodeId> nodes;
  // Those whose tasks count on the TTL that the last leader told (`stop_on_client_after`), and those that are
  // suspects only because they are being removed.
  std::set<NodeId> unhurried;
};
// The nodes of these servers, those whose certificate is revoked, and those that are being removed. A node
// names the server of its agent in an attribute.
Suspects find_suspects(const model::StateView& view, const std::vector<FailedServer>& failed);
// Whether the record revokes the certificate of a node, or is about a removal.
bool changes_suspects(const model::Record& record);

// The nodes that are not down, each with what it has left of `restore_ttl`. A node that has not registered
// since the last restore gets all of it, whenever that restore was. The time of a node that the restore
// has written off (takeover.h) is negative.
std::map<NodeId, Duration> expected_nodes(const model::StateView& view, Duration restore_ttl, WallTime now);

}  // namespace core::server
