// SPDX-License-Identifier: MPL-2.0
// The client node of this agent, for the handlers of /v1/client, and the thread that reads files for them.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>

#include "agent/client/local_node.h"
#include "agent/client/usage/host_use.h"
#include "agent/http/api.h"
#include "agent/http/node/use_rates.h"
#include "net/uv/worker.h"

namespace agent::client {
class NodeWatch;
}

namespace agent::http {

struct OwnNode {
  // All outlive it.
  OwnNode(net::uv::Loop& on, client::LocalNode& local, net::uv::Worker& reader)
      : loop(on), node(local), files(reader) {}

  net::uv::Loop& loop;
  client::LocalNode& node;
  net::uv::Worker& files;  // the thread that reads from disks
  UseRates rates;
  std::map<std::string, std::weak_ptr<const core::acl::Identity>> proofs;  // of the requests being served
  client::NodeWatch* watch = nullptr;                                      // null: no usage is kept
  std::shared_ptr<client::HostUse> host =
      std::make_shared<client::HostUse>();  // only used by jobs on `files`
};

// Runs `handle` if the allocation in the path is on this node. Else passes the request on to the agent that
// has it (other_node.h).
using AllocHandler = std::function<void(const Call&, OwnNode&, const core::model::AllocPtr&)>;
void with_alloc(const Call& call, const AllocHandler& handle);
// The same for a node: the one that `node_id` names, by default this agent's.
void with_node(const Call& call, std::function<void(const Call&, OwnNode&)> handle);
// The same with the id from the request's body; empty: as above.
void with_node(const Call& call, const std::string& node, std::function<void(const Call&, OwnNode&)> handle);

// For what an agent only tells about itself. True: `node_id` or `server_id` name another one. Then the call
// was passed on to that agent, or refused.
bool asks_another(const Call& call);

}  // namespace agent::http
