// SPDX-License-Identifier: MPL-2.0
// The requests that a server takes from clients over RPC, and who may send each. Tokens are shown to the
// HTTP API only. So with ACLs RPC serves nodes, and gives them only what their agents need.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "core/model/caller.h"
#include "core/model/view.h"
#include "core/server/queries/query.h"

namespace core::server {

using model::Caller;

struct RpcRequest {
  std::uint16_t method;
  std::string_view name;
  Caller caller;
  bool prompt = false;  // a request of a feature that takes Lane::prompt
};
// The numbers of all methods, also of those that only servers use. None may be there twice.
std::vector<std::uint16_t> all_methods();
// All but the subscription to a node's allocations, which needs the node's secret too.
std::span<const RpcRequest> rpc_requests();
// Null for a method that is not listed.
const RpcRequest* rpc_request(std::uint16_t method);
// Caller::none for a method that is not listed.
Caller caller_of(std::uint16_t method);

// Errc::not_found if there is no such node, denied if the secret is not its own.
Status check_node(const model::StateView& view, const NodeId& node, std::string_view secret);

inline bool asks_for_variables(const Query& query) { return query.is<GetVariable, ListVariables>(); }
// With ACLs: whether nodes may send queries of this kind (QueryInfo::name). Others are refused before their
// arguments, which may be whole jobs, are decoded.
bool is_node_query(std::string_view name);
// With ACLs: whether the sender may ask this. Errors as above. Of variables it may have what the query's task
// may read, which the caller has to see to.
Status check_query(const model::StateView& view, const Query& query);
// With ACLs: what the sender gets of the answer. Of allocations and other nodes it is only what leads to
// their agents: an allocation contains its job, with everything in its environment and templates.
Result<std::string> answer_for_node(const Query& query, const std::string& whole);

}  // namespace core::server
