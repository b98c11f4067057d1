// SPDX-License-Identifier: MPL-2.0
#include <catch2/catch.hpp>

#include "tests/support/same_lists.h"
#include "tests/unit/store/state/reading.h"

using namespace core::model;

namespace {

// Jobs in three namespaces, a deployment, and allocations that run, have failed, or are to stop.
void fill_for_lists(test::Scene& s) {
  std::uint64_t eval = 0x100;
  for (const char* ns : {"apps", "default", "shop"})
    for (const char* id : {"a", "we", "web/1", "x\"y"}) {
      auto job = test::JobBuilder(id).with([&](Job& one) { one.ns = ns; }).build();
      job.meta["team"] = id;
      auto event = s.registration(job, ++eval);
      event.evals[0].ns = ns;
      s.done(event);
    }
  auto placing = s.placing(1, 5);
  auto& plan = placing.plans[0];
  auto& deployment = plan.deployment.emplace();
  deployment.id.text = test::uuid(0xd1);
  deployment.job_id = s.job()->id;
  deployment.job_create_index = s.job()->create_index;
  deployment.groups["api"].desired_total = 5;
  plan.groups[0].deployment = deployment.id;
  s.done(placing);
  s.done(s.placing(6, 2));
  auto report = s.reporting(1, ClientStatus::running);
  report.allocs[0].health.healthy = true;
  s.done(report);
  s.done(s.reporting(2, ClientStatus::failed));
  s.done(s.stopping(3));
  s.done(s.ending(1));
}

// Returns how many of the queries the view can answer.
std::size_t check_same_lists(test::Reading& r) {
  const auto view = r.scene.state.view();
  std::size_t compared = 0;
  const auto compare = [&](const core::server::Query& query) {
    if (!store::state::view_can_answer(query)) return;
    ++compared;
    REQUIRE(test::list_difference(*view, r.reader, query, 100) == "");
  };
  for (const auto& plain : test::list_queries(*view, 100)) {
    const auto vary = [&](auto member, const auto& value) {
      auto query = plain;
      query.*member = value;
      compare(query);
      query.per_page = 2;
      compare(query);
    };
    using core::server::Query;
    for (const bool reverse : {false, true}) vary(&Query::reverse, reverse);
    for (const char* ns : {"default", "apps", "shop", "none"}) vary(&Query::ns, ns);
    for (const char* prefix : {"we", "web/", "z", "0000", "00000000000", "f"}) vary(&Query::prefix, prefix);
    for (const auto& token : {std::string("apps.we"), std::string("zz"), test::uuid(0xa003)})
      vary(&Query::next_token, token);
    for (const char* filter : {"CreateIndex != 3", "ClientStatus == running", "Status == running",
                               "Namespace == shop", "SecretID == \"\"", "Nope == 1", "("})
      vary(&Query::filter, filter);
  }
  return compared;
}

}  // namespace

TEST_CASE("lists from memory have the bytes, index and pages of those from the database", "[state][reader]") {
  test::Reading r;
  auto& s = r.scene;
  fill_for_lists(s);
  SECTION("as placed") {}
  SECTION("with another version of the job") {
    s.done(s.registration(test::JobBuilder("web").group("api", 9).build(), 2));
    s.done(s.placing(20, 2));
  }
  SECTION("after the job was purged, and registered again") {
    JobDeregistered purge;
    purge.job = s.key;
    purge.purge = true;
    s.done(purge);
    check_same_lists(r);
    s.done(s.registration(test::JobBuilder("web").group("api", 1).build(), 2));
    s.done(s.placing(20));
  }
  CHECK(check_same_lists(r) > 1000);
}

TEST_CASE("a list from memory shows what the database lacks, at a higher index", "[state][reader]") {
  test::Reading r;
  const auto entry = r.scene.feed.entry(r.scene.placing(1, 3));
  REQUIRE(r.scene.state.advance({&entry, 1}).ok());
  const core::server::Query query{core::server::ListAllocs{}};
  CHECK(test::good(store::state::answer(r.reader, query)).json == "[]");
  const auto early = test::good(store::state::answer_from_view(r.scene.view(), query));
  CHECK(early.index == entry.id.index);
  REQUIRE(r.scene.state.commit().ok());
  CHECK(test::good(store::state::answer(r.reader, query)).json == early.json);
  CHECK(test::Json(early.json).size() == 3);
}
