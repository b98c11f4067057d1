// SPDX-License-Identifier: MPL-2.0
#include <catch2/catch.hpp>

#include "core/model/settings/cluster_level.h"
#include "tests/support/printers.h"
#include "tests/unit/store/state/reading.h"

using namespace core;
using namespace core::model;
using test::JobBuilder;

namespace {

const DeploymentId kId{test::uuid(0xd1)};

// The job's first version on its way: allocations 1 to 3, placed by a plan with a deployment.
struct Deployed : test::Reading {
  Deployed() { begin(0); }

  void begin(std::int64_t canaries, bool auto_revert = false) {
    auto event = scene.placing(first, 3);
    auto& plan = event.plans[0];
    plan.deployment.emplace();
    plan.deployment->id = id;
    plan.deployment->job_id = scene.job()->id;
    plan.deployment->job_version = scene.job()->version;
    plan.deployment->job_create_index = scene.job()->create_index;
    auto& group = plan.deployment->groups["api"];
    group.desired_total = 3;
    group.desired_canaries = canaries;
    group.progress_deadline = 10min;
    group.auto_revert = auto_revert;
    plan.groups[0].deployment = id;
    for (std::size_t i = 0; i < static_cast<std::size_t>(canaries); ++i) plan.placements[i].canary = true;
    scene.done(event);
  }
  // Another version of the job.
  void next(const JobBuilder& job, std::uint64_t eval) {
    scene.done(scene.registration(job.build(), eval));
    first += 10;
    id = {test::uuid(0xd1 + eval)};
  }
  void report(std::uint64_t n, std::optional<bool> healthy, ClientStatus status = ClientStatus::running) {
    auto event = scene.reporting(first + n - 1, status);
    event.allocs[0].health.healthy = healthy;
    scene.done(event);
  }
  DeploymentPtr deployment() const { return scene.view().deployment(id); }
  const DeployedGroup& group() const { return deployment()->groups.at("api"); }
  void end(DeploymentStatus status) {
    auto event = scene.placing(first, 0);
    event.plans[0].deployment_changes.push_back({.id = id, .status = status, .description = "over"});
    scene.done(event);
  }

  DeploymentId id = kId;
  std::uint64_t first = 1;
};

}  // namespace

TEST_CASE("a deployment counts what is placed, and how it does", "[state][deployment]") {
  Deployed d;
  CHECK(d.group().placed_allocs == 3);
  CHECK(d.group().require_progress_by.at == d.deployment()->modify_time + 10min);
  d.report(1, std::nullopt);
  CHECK(d.group().healthy_allocs == 0);
  d.report(1, true);
  d.report(1, true);
  CHECK(d.group().healthy_allocs == 1);
  CHECK(d.group().require_progress_by.at > d.deployment()->create_time + 10min);
  d.report(2, false);
  CHECK(d.group().unhealthy_allocs == 1);
  d.report(1, true, ClientStatus::failed);  // it did well, and failed
  CHECK(d.group().healthy_allocs == 0);
  CHECK(d.group().unhealthy_allocs == 2);
  CHECK(d.scene.alloc(1)->is_unhealthy());
}

TEST_CASE("what a client says of an allocation's health counts once, and not when the deployment is over",
          "[state][deployment]") {
  Deployed d;
  d.report(1, false);
  d.report(1, true);
  CHECK(d.scene.alloc(1)->is_unhealthy());
  d.end(DeploymentStatus::cancelled);
  const auto ended = d.deployment();
  d.report(2, true);
  CHECK(d.scene.alloc(2)->is_healthy());  // a drain waits for this
  d.report(2, true, ClientStatus::failed);
  CHECK(d.scene.alloc(2)->is_healthy());
  CHECK(d.group().healthy_allocs == 0);
  CHECK(d.deployment()->modify_index == ended->modify_index);
}

TEST_CASE("a successful deployment makes its job's version one to go back to", "[state][deployment]") {
  Deployed d;
  CHECK_FALSE(d.scene.job()->stable);
  d.end(DeploymentStatus::successful);
  CHECK(d.scene.job()->stable);
  CHECK(d.deployment()->status_description == "over");
}

TEST_CASE("canaries are promoted when enough of them do well", "[state][deployment]") {
  Deployed d;
  d.next(JobBuilder("web").group("api", 3).task("server", 300), 2);
  d.begin(2);
  CHECK(d.group().placed_canaries.size() == 2);
  const DeploymentPromoted promotion{.deployment = d.id, .groups = {}, .evals = {}};
  d.report(1, true);
  CHECK(d.scene.refused(promotion).detail ==
        "1 error occurred:\n\t* Task group \"api\" has 1/2 healthy allocations\n\n");
  d.report(2, true);
  CHECK(d.scene.refused(DeploymentPromoted{.deployment = d.id, .groups = {"other"}, .evals = {}})
            .detail.find("not part of the deployment") != std::string::npos);
  d.scene.done(promotion);
  CHECK(d.group().promoted);
  CHECK_FALSE(d.scene.alloc(d.first)->is_canary());
  CHECK(d.scene.refused(promotion).detail.find("no canaries to promote") != std::string::npos);
}

TEST_CASE("a failed deployment brings the newest good version back", "[state][deployment]") {
  Deployed d;
  const DeploymentStatusSet failure{.deployment = {},
                                    .status = DeploymentStatus::failed,
                                    .description = "Failed due to progress deadline",
                                    .revert = true,
                                    .evals = {}};
  const auto fail = [&] {
    auto event = failure;
    event.deployment = d.id;
    return d.scene.apply(event);
  };
  SECTION("if there is one") {
    d.end(DeploymentStatus::successful);
    d.next(JobBuilder("web").group("api", 3).task("server", 300), 2);
    d.begin(0, true);
    CHECK(fail().reverted_to == 0);
    CHECK(d.deployment()->status_description ==
          "Failed due to progress deadline - rolling back to job version 0");
    CHECK(d.scene.job()->version == 2);
    CHECK(d.scene.job()->groups[0].tasks[0].resources->cpu != 300);
    CHECK_FALSE(d.scene.job()->stable);
  }
  SECTION("and says so if there is none") {
    CHECK_FALSE(fail().reverted_to);
    CHECK(d.deployment()->status_description ==
          "Failed due to progress deadline - no stable job version to auto revert to");
    CHECK(d.scene.job()->version == 0);
  }
  SECTION("or if it is the same") {
    d.scene.done(JobStabilitySet{.job = d.scene.key, .version = 0, .stable = true});
    fail();
    CHECK(
        d.deployment()->status_description ==
        "Failed due to progress deadline - not rolling back to stable job version 0 as current job has same "
        "specification");
  }
}

TEST_CASE("a deployment that is over stays over", "[state][deployment]") {
  Deployed d;
  d.end(DeploymentStatus::successful);
  CHECK(d.scene
            .refused(DeploymentStatusSet{.deployment = d.id,
                                         .status = DeploymentStatus::paused,
                                         .description = "",
                                         .revert = false,
                                         .evals = {}})
            .detail == "can't pause terminal deployment");
  CHECK(d.scene.refused(AllocHealthSet{.deployment = d.id, .healthy = {}, .unhealthy = {}, .evals = {}})
            .detail == "can't set health of allocations for a terminal deployment");
  CHECK(d.scene
            .refused(DeploymentStatusSet{.deployment = {test::uuid(1)},
                                         .status = DeploymentStatus::paused,
                                         .description = "",
                                         .revert = false,
                                         .evals = {}})
            .detail == "deployment not found");
}

TEST_CASE("people may say how allocations do", "[state][deployment]") {
  Deployed d;
  d.scene.done(AllocHealthSet{.deployment = d.id,
                              .healthy = {d.scene.alloc(1)->id},
                              .unhealthy = {d.scene.alloc(2)->id},
                              .evals = {}});
  CHECK(d.group().healthy_allocs == 1);
  CHECK(d.group().unhealthy_allocs == 1);
  CHECK(
      d.scene.refused(AllocHealthSet{.deployment = d.id, .healthy = {{"nope"}}, .unhealthy = {}, .evals = {}})
          .detail == "unknown alloc \"nope\"");
}

TEST_CASE("deployments are read as they were written, and collected when they are over",
          "[state][deployment]") {
  Deployed d;
  d.report(1, true);
  const auto asked = [&](core::server::QueryRequest request) {
    return test::good(store::state::answer(d.reader, {std::move(request)}));
  };
  CHECK(asked(core::server::GetDeployment{d.id.text}).json == to_json(*d.deployment()));
  CHECK(asked(core::server::GetLatestDeployment{"web"}).json == to_json(*d.deployment()));
  CHECK(asked(core::server::ListDeployments{}).json == "[" + to_json(*d.deployment()) + "]");
  CHECK(asked(core::server::ListJobDeployments{"web"}).json == asked(core::server::ListDeployments{}).json);
  CHECK(test::Json(asked(core::server::ListDeploymentAllocs{d.id.text}).json).size() == 3);
  CHECK(asked(core::server::GetLatestDeployment{"other"}).json == "null");
  CHECK_FALSE(asked(core::server::GetDeployment{test::uuid(1)}).found);

  d.scene.done(
      Reaped{.collected_by = "deployment-gc", .evals = {}, .allocs = {}, .jobs = {}, .deployments = {d.id}});
  CHECK(d.deployment());
  d.end(DeploymentStatus::failed);
  d.scene.done(
      Reaped{.collected_by = "deployment-gc", .evals = {}, .allocs = {}, .jobs = {}, .deployments = {d.id}});
  CHECK_FALSE(d.deployment());
  CHECK(asked(core::server::ListDeployments{}).json == "[]");
}

TEST_CASE("a resumed deployment has its whole progress deadline again", "[state][deployment]") {
  Deployed d;
  const bool raised = GENERATE(true, false);
  if (raised)
    d.scene.done(ClusterCreated{.cluster_id = "c", .region = "global", .scheduler = {}, .level = kLevel3});
  const auto set = [&](DeploymentStatus status) {
    d.scene.done(DeploymentStatusSet{
        .deployment = d.id, .status = status, .description = "", .revert = false, .evals = {}});
  };
  const auto before = d.group().require_progress_by.at;
  set(DeploymentStatus::running);  // it was not paused
  CHECK(d.group().require_progress_by.at == before);
  set(DeploymentStatus::paused);
  d.scene.feed.pass(1h);
  set(DeploymentStatus::running);
  CHECK(d.group().require_progress_by.at == (raised ? d.scene.feed.time() + 10min : before));
}

TEST_CASE("the version that a revert makes has the text of the one that it goes back to",
          "[state][deployment]") {
  Deployed d;
  d.scene.done(ClusterCreated{.cluster_id = "c", .region = "global", .scheduler = {}, .level = kLevel3});
  auto good = d.scene.registration(JobBuilder("web").group("api", 3).task("server", 200).build(), 2);
  good.submission =
      JobSubmission{.source = "the good one", .format = "hcl2", .variable_flags = {}, .variables = ""};
  d.scene.done(good);
  d.scene.done(JobStabilitySet{.job = d.scene.key, .version = 1, .stable = true});
  d.next(JobBuilder("web").group("api", 3).task("server", 300), 3);
  d.begin(0, true);
  d.scene.done(DeploymentStatusSet{.deployment = d.id,
                                   .status = DeploymentStatus::failed,
                                   .description = "",
                                   .revert = true,
                                   .evals = {}});
  CHECK_THAT(test::good(store::state::get_job_submission(d.reader, d.scene.key, 3)).json,
             Catch::Contains("the good one"));
}
