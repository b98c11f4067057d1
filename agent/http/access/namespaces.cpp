// SPDX-License-Identifier: MPL-2.0
// Namespaces and node pools.
#include "agent/http/request_body.h"
#include "agent/http/routes.h"
#include "core/model/settings/name_space.h"
#include "core/model/settings/node_pool.h"

namespace agent::http {
namespace {

using core::model::RecordKind;

// Answers with the records that the asker may see.
void read_records(const Call& call, RecordKind kind, Right right) {
  auto query = call.query(cs::ListRecords{kind});
  if (!query.ok()) return call.fail(query.error());
  call.narrow_to_names(*query, right);
  call.read(std::move(*query), "");
}

void read_record(const Call& call, RecordKind kind, std::string_view missing) {
  auto query = call.query(cs::GetRecord{kind, call.id()});
  if (!query.ok()) return call.fail(query.error());
  call.read(std::move(*query), missing);
}

// Stores the body as a T. If the path has a name, the body must have the same.
template <class T>
void set_record(const Call& call, std::string_view mismatch, const Names& idle = {}) {
  auto given = body_as<T>(call, idle);
  if (!given.ok()) return call.fail(given.error());
  auto& value = *given;
  if (!call.id().empty() && value.name != call.id()) return call.fail(400, mismatch);
  if (call.permits(value.name))
    call.change({.only_if = {}, .records = {core::model::to_record(std::move(value))}, .removed = {}});
}

// Answers with the nodes or jobs of one pool.
void read_pool_list(const Call& call, cs::QueryRequest list) {
  auto query = call.query(std::move(list));
  if (!query.ok()) return call.fail(query.error());
  // The pool "all" contains every node, but only jobs that name it.
  if (query->is<cs::ListJobs>() || call.id() != core::model::kAllPools)
    query->filter = also_where(query->filter, "NodePool == " + filter_value(call.id()));
  call.read(std::move(*query), "");
}

}  // namespace

void list_namespaces(const Call& call) { read_records(call, RecordKind::name_space, Right::see_namespace); }
void get_namespace(const Call& call) { read_record(call, RecordKind::name_space, "Namespace not found"); }
void set_namespace(const Call& call) {
  set_record<core::model::Namespace>(call, "Namespace name does not match request path");
}
void delete_namespace(const Call& call) {
  call.change({.only_if = {}, .records = {}, .removed = {{RecordKind::name_space, call.id()}}});
}

void list_pools(const Call& call) { read_records(call, RecordKind::node_pool, Right::pool_read); }
void get_pool(const Call& call) { read_record(call, RecordKind::node_pool, "node pool not found"); }
void set_pool(const Call& call) {
  // Nomad's clients always send that lifetime. Nodes have no identity that expires here.
  set_record<core::model::NodePool>(call, "Node pool name does not match request path", {"NodeIdentityTTL"});
}
void delete_pool(const Call& call) {
  call.change({.only_if = {}, .records = {}, .removed = {{RecordKind::node_pool, call.id()}}});
}
void pool_nodes(const Call& call) { read_pool_list(call, cs::ListNodes{}); }
void pool_jobs(const Call& call) {
  if (call.ns() != "*" && !may(call.asker(), Right::list_jobs, call.ns()))
    return call.ok("[]", core::Index{1});
  read_pool_list(call.known_as(call.asker().identity, Right::list_jobs), cs::ListJobs{});
}

}  // namespace agent::http
