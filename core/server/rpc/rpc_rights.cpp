// SPDX-License-Identifier: MPL-2.0
#include "core/server/rpc/rpc_rights.h"

#include <algorithm>

#include "core/model/alloc/kept_container.h"
#include "core/server/rpc/methods.h"

namespace core::server {
namespace {

template <class Request>
constexpr RpcRequest rpc_request(Caller caller) {
  return {kMethodOf<Request>, Request::kName, caller};
}

constexpr RpcRequest kRpcRequests[] = {
    rpc_request<model::FetchNames>(Caller::node),
    rpc_request<AskStatus>(Caller::anyone),
    rpc_request<FetchAttachments>(Caller::node),
    rpc_request<model::FindObsoleteContainers>(Caller::node),
    rpc_request<FetchBackupOrders>(Caller::node),
    rpc_request<ReportVolumeBackup>(Caller::node),
    rpc_request<RegisterNode>(Caller::anyone),  // a node that is known already must show its secret
    rpc_request<UpdateNodeStatus>(Caller::node),
    rpc_request<DrainNode>(Caller::node),
    rpc_request<FetchAllocs>(Caller::node),
    rpc_request<UpdateAllocs>(Caller::node),
    rpc_request<UpdateServices>(Caller::node),
    rpc_request<SignIdentities>(Caller::node),
    rpc_request<DeriveVaultToken>(Caller::node),
    rpc_request<ClaimCsiVolume>(Caller::node),
    rpc_request<UnpublishCsiVolume>(Caller::node),
    rpc_request<FetchCsiWork>(Caller::node),
    rpc_request<ReportCsiWork>(Caller::node),
    rpc_request<FetchOrders>(Caller::node),
    rpc_request<ReportVolumeMove>(Caller::node),
    rpc_request<ReportCopies>(Caller::node),
    rpc_request<ReportStandby>(Caller::node),
    rpc_request<ReportHostVolume>(Caller::node),
    rpc_request<TakeTurn>(Caller::node),
    rpc_request<ReportOrder>(Caller::node),
    rpc_request<ReportTraffic>(Caller::node),
    rpc_request<Query>(Caller::by_query),
    rpc_request<RegisterJob>(Caller::none),
    rpc_request<DeregisterJob>(Caller::none),
    rpc_request<EvaluateJob>(Caller::none),
    rpc_request<SetEligibility>(Caller::none),
    rpc_request<EvaluateNode>(Caller::none),
    rpc_request<PurgeNode>(Caller::none),
    rpc_request<StopAlloc>(Caller::none),
    rpc_request<CollectGarbage>(Caller::none),
    rpc_request<DeleteService>(Caller::none),
    rpc_request<SetVariable>(Caller::none),
    rpc_request<DeleteVariable>(Caller::none),
    rpc_request<AddRootKey>(Caller::none),
    rpc_request<RemoveRootKey>(Caller::none),
    // Pushed images.
    rpc_request<ReportImage>(Caller::node),
    rpc_request<model::ListNodeImages>(Caller::node),
    rpc_request<model::LocateImage>(Caller::node),
    rpc_request<model::FetchRegistryLogin>(Caller::node),
};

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
                          ListNodes, ListAllocs, GetVariable, ListVariables, GetJob, GetIngressPart>;

bool is_needed_by_node(const Query& query) {
  if (query.is<ListNodes>()) return completes_id(query, "Name");
  if (query.is<ListAllocs>()) return completes_id(query, "Namespace");
  if (query.is<GetIngressPart>()) return query.sender.task.ns == model::kIngressNamespace;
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

std::span<const RpcRequest> rpc_requests() { return kRpcRequests; }

Caller caller_of(std::uint16_t method) {
  for (const auto& request : kRpcRequests)
    if (request.method == method) return request.caller;
  return Caller::none;
}

Status check_node(const model::StateView& view, const NodeId& node, std::string_view secret) {
  const auto known = view.node(node);
  if (!known) return Error{Errc::not_found, "node not found"};
  return model::check_secret(*known, secret);
}

bool is_node_query(std::string_view name) {
  bool found = false;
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
  if ((asks_for_variables(query) || query.is<GetIngressPart>()) &&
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
