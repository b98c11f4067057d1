// SPDX-License-Identifier: MPL-2.0
// A query as RPC carries it: one flat object for all kinds, which agents of every release read.
#pragma once

#include "core/server/queries/query.h"

namespace core::server {

struct WireQuery {
  std::string name{ListJobs::kInfo.name};  // of the kind
  std::string id, ns = "default";
  model::RecordKind record_kind = {};
  std::string prefix;
  bool stale = false;
  std::uint64_t min_index = 0;
  Duration wait{};
  std::uint64_t per_page = 0;
  std::string next_token, filter;
  bool reverse = false;
  std::string job, status;
  bool all = false;
  NodeId node;
  std::string secret_id;
  model::Workload task;
  std::string choose;
  std::string arguments;  // those for which there is no other member
  bool resources = false, task_states = true;
  model::Shape shape = model::Shape::current;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Ask", &WireQuery::name);
    visit("ID", &WireQuery::id);
    visit("Namespace", &WireQuery::ns);
    visit("Kind", &WireQuery::record_kind);
    visit("Prefix", &WireQuery::prefix);
    visit("Stale", &WireQuery::stale);
    visit("MinIndex", &WireQuery::min_index);
    visit("Wait", &WireQuery::wait);
    visit("PerPage", &WireQuery::per_page);
    visit("NextToken", &WireQuery::next_token);
    visit("Filter", &WireQuery::filter);
    visit("Reverse", &WireQuery::reverse);
    visit("Job", &WireQuery::job);
    visit("Status", &WireQuery::status);
    visit("All", &WireQuery::all);
    visit("NodeID", &WireQuery::node);
    visit("SecretID", &WireQuery::secret_id);
    visit("Task", &WireQuery::task);
    visit("Choose", &WireQuery::choose);
    visit("Wish", &WireQuery::arguments);
    visit("Resources", &WireQuery::resources);
    visit("TaskStates", &WireQuery::task_states);
    visit("Shape", &WireQuery::shape);
  }
};

WireQuery to_wire(const Query& query);
// Errc::invalid: the kind is unknown, or its arguments do not decode.
Result<Query> from_wire(WireQuery wire);

// A query's answer on the wire.
struct QueryReply {
  bool found = false;
  std::string json;
  Index index;
  bool known_leader = true;
  Duration last_contact{};
  std::string next_token;
  bool selects = false;  // servers set it; otherwise a client of 0.6 refuses a filtered list
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Found", &QueryReply::found);
    visit("JSON", &QueryReply::json);
    visit("Index", &QueryReply::index);
    visit("KnownLeader", &QueryReply::known_leader);
    visit("LastContact", &QueryReply::last_contact);
    visit("NextToken", &QueryReply::next_token);
    visit("Chooses", &QueryReply::selects);
  }
};

}  // namespace core::server
