// SPDX-License-Identifier: MPL-2.0
#include <catch2/catch.hpp>

#include "core/base/text/base64.h"
#include "tests/support/builders.h"
#include "tests/support/printers.h"
#include "tests/support/temp_dir.h"
#include "tests/unit/store/state/feed.h"

using namespace core;
using namespace core::model;
using test::EvalBuilder;
using test::Fed;
using test::JobBuilder;

namespace {

const JobKey kBackup{"default", {"backup"}};

Job periodic_job(bool prohibit_overlap) {
  return JobBuilder("backup")
      .type("batch")
      .with([&](Job& j) {
        j.periodic = {.spec = "* * * * *", .specs = {}, .prohibit_overlap = prohibit_overlap};
      })
      .build();
}
Job parameterized_job() {
  return JobBuilder("backup")
      .type("batch")
      .with([](Job& j) { j.parameterized.emplace().meta_optional = {"what"}; })
      .build();
}
JobRegistered registered(const Job& job) {
  JobRegistered event;
  event.job = job;
  return event;
}

PeriodicLaunched launch(const Fed& fed, WallTime at, std::uint64_t eval, bool forced = false) {
  const auto parent = fed.view().job(kBackup);
  return {.parent = kBackup,
          .launch = at,
          .forced = forced,
          .evals = {EvalBuilder(eval, periodic_child(*parent, at)).build()}};
}
JobDispatched dispatch(const Fed& fed, const std::string& suffix, std::uint64_t eval,
                       const std::string& token = "") {
  const Dispatch wanted{.id = {"backup/dispatch-1-" + suffix},
                        .payload = to_base64("all of it"),
                        .meta = {{"what", suffix}},
                        .token = token};
  return {.parent = kBackup,
          .dispatch = wanted,
          .evals = {EvalBuilder(eval, dispatched_child(*fed.view().job(kBackup), wanted)).build()}};
}
std::string id_at(WallTime at) { return "backup/periodic-" + std::to_string(at.ns / 1'000'000'000); }
JobPtr child(const Fed& fed, const std::string& id) { return fed.view().job({"default", {id}}); }

}  // namespace

TEST_CASE("a launch makes a job of its own, with the evaluation that places it", "[state][periodic]") {
  Fed fed;
  fed.done(registered(periodic_job(false)));
  const auto at = fed.feed.time() + 1min;
  const auto index = fed.done(launch(fed, at, 1));
  const auto made = child(fed, id_at(at));
  REQUIRE(made);
  CHECK(made->parent_id == "backup");
  CHECK(made->name == id_at(at));
  CHECK_FALSE(made->periodic);
  CHECK(made->status == JobStatus::pending);
  CHECK(fed.view().eval({test::uuid(1)})->job_id == made->id);
  CHECK(fed.view().eval({test::uuid(1)})->job_modify_index == index);
  CHECK(fed.view().job(kBackup)->launched == at);
}

TEST_CASE("no launch is made twice, and none that was planned before the job was", "[state][periodic]") {
  Fed fed;
  fed.done(registered(periodic_job(false)));
  CHECK(fed.refused(launch(fed, fed.feed.time() + -1min, 1)).code == Errc::conflict);
  const auto at = fed.feed.time() + 1min;
  fed.done(launch(fed, at, 1));
  CHECK(fed.refused(launch(fed, at, 2)).code == Errc::conflict);
  fed.done(launch(fed, at + 1min, 3));
}

TEST_CASE("a launch is left out while another child is not over, if the job says so", "[state][periodic]") {
  Fed fed;
  fed.done(registered(periodic_job(true)));
  const auto at = fed.feed.time() + 1min;
  fed.done(launch(fed, at, 1));
  fed.done(launch(fed, at + 1min, 2));
  CHECK_FALSE(child(fed, id_at(at + 1min)));
  CHECK_FALSE(fed.view().eval({test::uuid(2)}));
  CHECK(fed.view().job(kBackup)->launched == at + 1min);

  SECTION("but not by who does not wait") {
    fed.done(launch(fed, at + 90s, 3, true));
    CHECK(child(fed, id_at(at + 90s)));
    CHECK(fed.view().job(kBackup)->launched == at + 1min);
  }
  SECTION("also after a purge of the job") {
    fed.done(ClusterCreated{.cluster_id = "c", .region = "global", .scheduler = {}, .level = kLevel3});
    fed.done(JobDeregistered{.job = kBackup, .purge = true, .evals = {}});
    fed.done(registered(periodic_job(true)));
    fed.done(launch(fed, at + 2min, 3));
    CHECK_FALSE(child(fed, id_at(at + 2min)));
  }
  SECTION("and the next comes once it is over") {
    auto eval = *fed.view().eval({test::uuid(1)});
    eval.status = EvalStatus::complete;
    fed.done(EvalsUpdated{{eval}});
    fed.done(launch(fed, at + 2min, 3));
    CHECK(child(fed, id_at(at + 2min)));
  }
}

TEST_CASE("two launches in one second are two jobs", "[state][periodic]") {
  Fed fed;
  fed.done(registered(periodic_job(false)));
  const auto at = fed.feed.time() + 1min;
  fed.done(launch(fed, at, 1, true));
  fed.done(launch(fed, at, 2));
  CHECK(child(fed, id_at(at)));
  CHECK(child(fed, id_at(at + 1s)));
  CHECK(fed.view().eval({test::uuid(2)})->job_id.text == id_at(at + 1s));
}

TEST_CASE("how far a job's launches were seen to is known after a restart", "[state][periodic]") {
  const test::TempDir directory;
  const auto path = directory / "state.db";
  WallTime at;
  {
    Fed fed(path);
    fed.done(registered(periodic_job(false)));
    at = fed.feed.time() + 1min;
    fed.done(launch(fed, at, 1));
  }
  CHECK(Fed(path).view().job(kBackup)->launched == at);
}

TEST_CASE("a dispatched job has what it was given, and is made once for a token", "[state][dispatch]") {
  const test::TempDir directory;
  const auto path = directory / "state.db";
  std::optional<Fed> fed(path);
  fed->done(registered(parameterized_job()));
  fed->done(dispatch(*fed, "a", 1, "ticket"));
  const auto made = child(*fed, "backup/dispatch-1-a");
  REQUIRE(made);
  CHECK(made->dispatched);
  CHECK(made->payload == to_base64("all of it"));
  CHECK(made->meta == std::map<std::string, std::string>{{"what", "a"}});
  CHECK(made->status == JobStatus::pending);

  const auto again = fed->apply(dispatch(*fed, "b", 2, "ticket"));
  CHECK(again.outcome.ok());
  CHECK(again.found.text == "backup/dispatch-1-a");
  CHECK_FALSE(child(*fed, "backup/dispatch-1-b"));
  fed->done(dispatch(*fed, "c", 3));
  CHECK(child(*fed, "backup/dispatch-1-c"));

  SECTION("also after a restart") {
    fed.reset();
    auto opened = store::state::StateMachine::open(path);
    REQUIRE(opened.ok());
    CHECK(opened->view()->job({"default", {"backup/dispatch-1-a"}})->dispatch_token == "ticket");
  }
  SECTION("until the child is forgotten") {
    fed->done(JobDeregistered{{"default", {"backup/dispatch-1-a"}}, true, {}});
    fed->done(dispatch(*fed, "d", 4, "ticket"));
    CHECK(child(*fed, "backup/dispatch-1-d"));
  }
}

TEST_CASE("a dispatch that the job does not take changes nothing", "[state][dispatch]") {
  Fed fed;
  fed.done(registered(parameterized_job()));
  auto event = dispatch(fed, "a", 1);
  event.dispatch.meta["more"] = "x";
  CHECK(fed.refused(event).detail == "Dispatch request included unpermitted metadata keys: [more]");
  fed.done(JobDeregistered{kBackup, false, {}});
  CHECK(fed.refused(dispatch(fed, "a", 1)).detail == "Specified job \"backup\" is stopped");
}

TEST_CASE("a version is stable if somebody says so", "[state]") {
  Fed fed;
  fed.done(registered(JobBuilder("backup").build()));
  fed.done(registered(JobBuilder("backup").count(2).build()));
  fed.done(JobStabilitySet{kBackup, 1, true});
  CHECK(fed.view().job(kBackup)->stable);
  fed.done(JobStabilitySet{kBackup, 0, true});
  CHECK(fed.refused(JobStabilitySet{kBackup, 7, true}).detail == "job \"backup\" has no version 7");
}

TEST_CASE("a launch does not overlap a child that was stopped and still runs", "[state][children]") {
  Fed fed;
  fed.done(ClusterCreated{"c1", "global", {}, kLevel3});
  const auto node = test::NodeBuilder(1).share();
  fed.done(NodeRegistered{*node, {}});
  fed.done(registered(periodic_job(true)));
  const auto first = fed.view().job(kBackup)->launched + 1min;
  fed.done(launch(fed, first, 1));
  const auto job = child(fed, id_at(first));
  auto eval = EvalBuilder(1, *job).build();
  const auto alloc = test::AllocBuilder(job, node, 1).share();
  eval.status = EvalStatus::complete;
  fed.done(PlansApplied{{test::plan_of(eval, *job, {alloc})}, {eval}});
  fed.done(JobDeregistered{.job = key(*job), .purge = false, .evals = {}});
  fed.done(PlansApplied{{test::plan_of(eval, *job, {}, {fed.view().alloc(alloc->id)})}, {}});
  REQUIRE(child(fed, id_at(first))->status == JobStatus::dead);

  fed.done(launch(fed, first + 1min, 2));
  CHECK(child(fed, id_at(first + 1min)) == nullptr);
  fed.done(AllocsUpdatedByClient{{{alloc->id, ClientStatus::complete, "", {}}}, {}});
  fed.done(launch(fed, first + 2min, 3));
  CHECK(child(fed, id_at(first + 2min)) != nullptr);
}
