// SPDX-License-Identifier: MPL-2.0
#include "core/server/rpc/rpc_rights.h"

#include <algorithm>

#include "core/model/alloc/kept_container.h"
#include "core/model/settings/cluster_level.h"
#include "core/server/commands/replication.h"
#include "core/server/feature_table.h"
#include "core/server/rpc/methods.h"

namespace core::server {
namespace {

// The requests that are no commands.
using OtherRequests =
    Kinds<Query, WatchAssignment, FetchAllocs, AskStatus, FetchReplicated, Greeting, JoinCluster, Forwarded,
          RemoveServer, HandOver, AskAutopilot, FetchEntries, FetchSnapshot, ShareWrapping, SignIdentities,
          DeriveVaultToken, FetchCsiWork, model::FindObsoleteContainers, FetchAttachments>;

template <class Visit>
constexpr void each_kernel_method(Visit visit) {
  for (const auto method : {kServersNotice, kHttpRequest, kOpenTunnel, kResolveProof, kAskMachine,
                            kRenewCertificate, kAskStanding, kFetchAuthorityKey, kRaftMessage, kLoadNotice})
    visit(method);
  const auto of_kind = [&]<class Request>(std::type_identity<Request>) { visit(Request::kMethod); };
  CommandKinds::each(of_kind);
  OtherRequests::each(of_kind);
}

constexpr bool has_distinct_methods() {
  std::array<int, 256> uses{};
  each_kernel_method([&](std::uint16_t method) { ++uses.at(method); });
  return std::ranges::max(uses) == 1;
}
static_assert(has_distinct_methods());

template <class Request>
concept ForClients = requires {
  Request::kCaller;
};

std::vector<RpcRequest> list_rpc_requests() {
  std::vector<RpcRequest> out;
  const auto add = [&]<class Request>(std::type_identity<Request>) {
    if constexpr (ForClients<Request>) out.push_back({Request::kMethod, Request::kName, Request::kCaller});
  };
  CommandKinds::each(add);
  OtherRequests::each(add);
  each_row(&Feature::server, &FeatureTable::commands, [&](const CommandRow& row) {
    if (row.caller) out.push_back({row.method, row.name, *row.caller, row.prompt});
  });
  each_row(&Feature::server, &FeatureTable::requests, [&](const RpcRequest& row) {
    if (row.caller != Caller::none) out.push_back(row);
  });
  return out;
}

// Enough to tell whether the beginning of an id is unique.
constexpr std::uint64_t kIdsForNodeMax = 2;

bool runs_on(const model::StateView& view, const model::Workload& task, const NodeId& node) {
  const auto allocs = view.pick_on(node, model::holds_room);
  return std::any_of(allocs.begin(), allocs.end(), [&](const model::AllocPtr& alloc) {
    if (!alloc->job || model::workload_of(*alloc, task.task) != task) return false;
    const auto* group = alloc->job->group(alloc->task_group);
    return group != nullptr && std::any_of(group->tasks.begin(), group->tasks.end(),
                                           [&](const model::Task& one) { return one.name == task.task; });
  });
}

// Such a node gets the job's new version a little earlier than it would with the next allocation.
bool is_asked_to_prefetch(const model::StateView& view, const NodeId& node, const model::JobKey& job) {
  return std::ranges::any_of(view.pick_on(node, model::is_live), [&](const model::AllocPtr& alloc) {
    return alloc->desired_transition.prefetch.value_or(false) && alloc->job_key() == job;
  });
}

// Whether the list only completes an id. Any other filter than `member == "text"` could reveal, guess by
// guess, the members that the answer leaves out.
bool completes_id(const Query& query, const std::string& member) {
  if (query.per_page == 0 || query.per_page > kIdsForNodeMax) return false;
  const auto begin = member + " == \"";
  return query.filter.empty() ||
         (query.filter.starts_with(begin) && query.filter.find('"', begin.size()) == query.filter.size() - 1);
}

// Services are for templates and DNS, variables for templates. A node reads nodes and allocations to pass on
// requests to /v1/client, and to follow its own drain.
using NodeQueries = Kinds<ResolveToken, GetService, ListServices, ListPublicKeys, GetNode, GetAlloc,
                          ListNodes, ListAllocs, GetVariable, ListVariables, GetJob>;

bool is_needed_by_node(const Query& query) {
  if (query.is<ListNodes>()) return completes_id(query, "Name");
  if (query.is<ListAllocs>()) return completes_id(query, "Namespace");
  if (const auto* other = query.request.get_if<FeatureQuery>())
    return !other->row().task_namespace.empty() && query.sender.task.ns == other->row().task_namespace;
  if (asks_for_variables(query))
    return !query.sender.task.task.empty() && query.filter.empty() && query.per_page == 0;
  return is_node_query(query.info().name);
}

void copy_members(json::Writer& w, json::Value object, std::initializer_list<std::string_view> names) {
  for (const auto name : names) {
    const auto found = object.find(name);
    if (!found.present) continue;
    w.key(name);
    w.raw(found.value.text());
  }
}

void write_members(json::Writer& w, json::Value object, std::initializer_list<std::string_view> names) {
  w.begin_object();
  copy_members(w, object, names);
  w.end_object();
}

// The drivers of an allocation's tasks decide who may run commands in them.
void write_placement(json::Writer& w, json::Value alloc) {
  const auto each = [&](json::Value object, std::string_view name, const auto& write) {
    const auto all = object.find(name);
    w.key(name);
    w.begin_array();
    for (std::size_t i = 0; all.present && all.value.kind() == json::Kind::array && i < all.value.size(); ++i)
      write(all.value.element(i));
    w.end_array();
  };
  w.begin_object();
  copy_members(w, alloc, {"ID", "Namespace", "NodeID", "TaskGroup"});
  if (const auto job = alloc.find("Job"); job.present && job.value.kind() == json::Kind::object) {
    w.key("Job");
    w.begin_object();
    each(job.value, "TaskGroups", [&](json::Value group) {
      w.begin_object();
      copy_members(w, group, {"Name"});
      each(group, "Tasks", [&](json::Value task) { write_members(w, task, {"Name", "Driver"}); });
      w.end_object();
    });
    w.end_object();
  }
  w.end_object();
}

}  // namespace

std::span<const RpcRequest> rpc_requests() {
  static const auto all = list_rpc_requests();
  return all;
}

std::vector<std::uint16_t> all_methods() {
  std::vector<std::uint16_t> out;
  each_kernel_method([&](std::uint16_t method) { out.push_back(method); });
  const auto add = [&](const auto& row) { out.push_back(row.method); };
  each_row(&Feature::server, &FeatureTable::commands, add);
  each_row(&Feature::server, &FeatureTable::requests, add);
  return out;
}

const RpcRequest* rpc_request(std::uint16_t method) {
  for (const auto& request : rpc_requests())
    if (request.method == method) return &request;
  return nullptr;
}

Caller caller_of(std::uint16_t method) {
  const auto* request = rpc_request(method);
  return request != nullptr ? request->caller : Caller::none;
}

Status check_node(const model::StateView& view, const NodeId& node, std::string_view secret) {
  const auto known = view.node(node);
  if (!known) return Error{Errc::not_found, "node not found"};
  TRY(model::check_secret(*known, secret));
  return model::check_release(*known);
}

bool is_node_query(std::string_view name) {
  const auto* row = QueryRow::find(name);
  bool found = row != nullptr && !row->task_namespace.empty();
  NodeQueries::each([&]<class Kind>(std::type_identity<Kind>) { found = found || Kind::kInfo.name == name; });
  return found;
}

// A question about a token is proved by the token. An agent that has not registered yet must be able to ask
// it, so that an operator can look at that agent.
Status check_query(const model::StateView& view, const Query& query) {
  if (query.is<ResolveToken>()) return Unit{};
  const Error refused{Errc::denied, "Permission denied"};
  if (query.sender.node.empty()) return refused;
  TRY(check_node(view, query.sender.node, query.sender.secret_id));
  if (!is_needed_by_node(query)) return refused;
  if (query.is<GetJob>() &&
      !is_asked_to_prefetch(view, query.sender.node, {query.ns, JobId{std::string(query.id())}}))
    return refused;
  // Not a refusal: this server may be behind the one that has told the node of the task.
  if ((asks_for_variables(query) || query.is<FeatureQuery>()) &&
      !runs_on(view, query.sender.task, query.sender.node))
    return Error{Errc::not_found, "no such task is known to run on the node"};
  return Unit{};
}

Result<std::string> answer_for_node(const Query& query, const std::string& whole) {
  const bool list = query.is<ListNodes, ListAllocs>();
  const bool other_node = query.is<GetNode>() && query.id() != query.sender.node.text;
  if (!list && !other_node && !query.is<GetAlloc>()) return whole;
  TRY(const auto document, json::parse(whole, {.bytes = whole.size()}));
  const auto root = document.root();
  json::Writer w;
  if (list) {
    w.begin_array();
    for (std::size_t i = 0; i < root.size(); ++i) write_members(w, root.element(i), {"ID"});
    w.end_array();
  } else if (other_node) {
    write_members(w, root, {"ID", "HTTPAddr", "TLSEnabled", "Status"});
  } else {
    write_placement(w, root);
  }
  return w.take();
}

}  // namespace core::server
