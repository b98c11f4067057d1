// SPDX-License-Identifier: MPL-2.0
// Preempted allocations in the state, and the settings that a cluster begins with.
#include "core/model/settings/scheduler_config.h"
#include "tests/unit/store/state/reading.h"

using namespace core::model;
using test::Json;

namespace {

PlansApplied preempting(test::Scene& s, std::uint64_t winner, std::uint64_t victim) {
  auto event = s.placing(winner);
  event.plans.at(0).placements.at(0).preempted = {s.alloc(victim)->id};
  return event;
}

}  // namespace

TEST_CASE("a placement stops what it preempts, and both say so", "[state][preempt]") {
  test::Reading r;
  r.scene.done(r.scene.placing(1));
  r.scene.done(preempting(r.scene, 2, 1));
  const auto victim = r.scene.alloc(1), winner = r.scene.alloc(2);
  CHECK(victim->desired_status == DesiredStatus::evict);
  CHECK(*victim->preempted_by == winner->id);

  core::server::Query query{core::server::ListAllocs{}};
  const Json list(test::good(store::state::answer(r.reader, query)).json);
  REQUIRE(list.size() == 2);
  const std::size_t first = list.member(0, "ID") == core::quoted(victim->id.text) ? 0 : 1;
  CHECK(list.member(first, "PreemptedByAllocation") == core::quoted(winner->id.text));
  CHECK(list.member(1 - first, "PreemptedAllocations").find(victim->id.text) != std::string::npos);

  auto again = store::state::StateMachine::open(r.path);
  REQUIRE(again.ok());
  CHECK(*again->view()->alloc(victim->id)->preempted_by == winner->id);
  CHECK(again->view()->alloc(winner->id)->preempted_allocations == std::vector{victim->id});
}

TEST_CASE("an allocation that ended before it was preempted stays complete", "[state][preempt]") {
  test::Scene s;
  s.done(s.placing(1));
  auto event = preempting(s, 2, 1);
  s.done(s.reporting(1, ClientStatus::complete));
  s.done(event);
  CHECK(s.alloc(1)->desired_status == DesiredStatus::run);
  CHECK(s.alloc(1)->preempted_by->empty());
}

TEST_CASE("an allocation is preempted also by a placement whose version of the job is no longer kept",
          "[state][preempt]") {
  test::Scene s;
  s.done(s.placing(1));
  auto event = preempting(s, 2, 1);
  event.plans.at(0).job_version = 99;
  s.done(event);
  CHECK(s.alloc(2) == nullptr);
  CHECK(s.alloc(1)->desired_status == DesiredStatus::evict);
}

TEST_CASE("a new cluster stores the settings of its first leader", "[state][scheduler]") {
  test::Scene s;
  CHECK(s.view().record(kSchedulerRecord) == nullptr);
  auto config = default_scheduler_config();
  config.algorithm = "spread";
  s.done(ClusterCreated{.cluster_id = "c", .region = "global", .scheduler = config});
  CHECK(scheduler_config(s.view(), {}).algorithm == "spread");
}
