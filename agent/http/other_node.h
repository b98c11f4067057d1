// SPDX-License-Identifier: MPL-2.0
// Requests about a node or an allocation that is not on this agent: finds the agent that has it, and passes
// them on, through a tunnel or else to its port. The node gets a proof in place of the token
// (core/acl/proof.h).
#pragma once

#include <memory>
#include <string>

#include "agent/http/api.h"
#include "agent/http/token_watch.h"
#include "net/http/client/client.h"
#include "net/http/server/router.h"
#include "net/tls/context.h"
#include "net/uv/address.h"
#include "net/uv/splice.h"

namespace agent::http {

struct OtherAgent {
  core::NodeId node;
  net::uv::HostPort address;
  net::tls::ContextPtr tls;  // null: it does not speak https
  net::http::Detour tunnel;  // tried before the address
};

// The agent on the node (ObjectKind::node), or on the node of the allocation (ObjectKind::alloc).
// Errc::not_found says which is missing: the object, or a way to its node.
void find_agent(const Call& call, core::server::ObjectKind object, const std::string& id,
                net::uv::Done<OtherAgent> done);

struct ToNode {
  net::http::Outgoing request;
  std::shared_ptr<const void> proof;  // keep it until the request is over: then the proof is void
};
// The call's request as it goes to that agent, which does not pass it on again. Its method, target and body
// must not be changed.
ToNode for_other_agent(const Call& call, const OtherAgent& agent, std::string target);
// A client leaves a request for another node to a server, which can make a proof. True: it was forwarded.
bool left_to_server(const Call& call);
// If `who` was found by a proof: Errc::denied unless that was made for this very request to this node.
core::Status admit_proof(const Call& call, const core::acl::IdentityPtr& who);
// The address of the client from which another agent got the request.
std::optional<std::string_view> passed_for(const Request& request);

// Answers with `head`, and from then on copies bytes between the client and another agent. With `entitled`,
// the connection ends when the asker's token no longer is. `proof` is kept until it ends.
void switch_to(const Call& call, Response head, net::uv::Splice::End agent, Entitled entitled = {},
               std::shared_ptr<const void> proof = {});

// The routes that a node serves in a tunnel: of `all` routes, which outlive the result, only those that other
// agents pass on to it.
net::http::Router routes_of_node(const net::http::Router& all);

// Sends the request to that agent, and its answer to the client, piece by piece as it comes.
void pass_to_node(const Call& call, core::server::ObjectKind object, const std::string& id);

}  // namespace agent::http
