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
  std::string host;  // its advertised IP address
  friend bool operator==(const FailedServer&, const FailedServer&) = default;
};

// The nodes of these servers, and those whose certificate is revoked. A node names the server of its agent in
// an attribute. Without that, as in release 0.3, both the name and the address must be the server's.
std::set<NodeId> suspected_nodes(const model::StateView& view, const std::vector<FailedServer>& failed);
// Those of the nodes that run a group with `stop_on_client_after`.
std::set<NodeId> leased_nodes(const model::StateView& view, std::set<NodeId> nodes);

// Whether the record is that of a member whose certificate is revoked.
bool revokes_node(const model::Record& record);

// The nodes that are not down, each with what it has left of `restore_ttl`. A node that has not registered
// since the last restore gets all of it, whenever that restore was.
std::map<NodeId, Duration> expected_nodes(const model::StateView& view, Duration restore_ttl, WallTime now);

}  // namespace core::server
