// SPDX-License-Identifier: MPL-2.0
#include "core/server/queries/query_wire.h"
#include "tests/support/all_kinds.h"

#include <catch2/catch.hpp>

using namespace core;
using namespace core::server;

namespace {

Result<Query> received(const std::string& json) { return from_wire(from_json<WireQuery>(json).value()); }

}  // namespace

TEST_CASE("queries have the bytes on the wire that release 0.2 sends and reads", "[server][wire]") {
  const auto [query, json] = GENERATE(table<Query, std::string>({
      {{ListJobs{}}, "{}"},
      {{.request = ListJobs{.meta = true}, .ns = "*"}, R"({"Namespace":"*","Resources":true})"},
      {{ListNodes{.os = true}}, R"({"Ask":"nodes","Wish":"os"})"},
      {{ListServices{.versions = true}}, R"({"Ask":"services","Wish":"versions"})"},
      {{GetService{"web", "2|key"}}, R"({"Ask":"service","ID":"web","Choose":"2|key"})"},
      {{GetJobSubmission{"web", 3}}, R"({"Ask":"job-submission","ID":"web","Wish":"3"})"},
      {{ListEvals{"web", "blocked"}}, R"({"Ask":"evals","Job":"web","Status":"blocked"})"},
      {{ListJobAllocs{.id = "web", .all = true, .task_states = false}},
       R"({"Ask":"job-allocs","ID":"web","All":true,"TaskStates":false})"},
      {{GetRecord{model::RecordKind::node_pool, "gpu"}}, R"({"Ask":"record","ID":"gpu","Kind":"node_pool"})"},
      {{ListScalingPolicies{.job = "web", .type_prefix = "hor"}},
       R"({"Ask":"scaling","Job":"web","Wish":"hor"})"},
      {{PlanRebalance{3}}, R"({"Ask":"rebalancing","Wish":"{\"MaxMoves\":3}"})"},
      {{GetCsiPlugin{"ebs", std::vector<std::string>{}}}, R"({"Ask":"csi-plugin","ID":"ebs","Wish":"[]"})"},
      {{.request = GetVariable{"a"}, .stale = true, .min_index = 7, .sender = {NodeId{"n"}, "s"}},
       R"({"Ask":"variable","ID":"a","Stale":true,"MinIndex":7,"NodeID":"n","SecretID":"s"})"},
  }));
  CHECK(to_compact_json(to_wire(query)) == json);
  CHECK(to_compact_json(to_wire(received(json).value())) == json);
}

TEST_CASE("each kind of query has a name of its own on the wire", "[server][wire]") {
  for (const auto& request : test::all_queries()) {
    const Query query{request};
    CHECK(&from_wire(to_wire(query)).value().info() == &query.info());
  }
}

TEST_CASE("a query of an unknown kind, or with arguments that do not decode, is refused", "[server][wire]") {
  CHECK_THAT(received(R"({"Ask":"tomorrow"})").error().detail, Catch::Contains("tomorrow"));
  CHECK_FALSE(received(R"({"Ask":"job-submission","Wish":"x"})").ok());
  CHECK_FALSE(received(R"({"Ask":"job-plan","Wish":"{"})").ok());
}
