// SPDX-License-Identifier: MPL-2.0
#include <catch2/catch.hpp>

#include "core/base/fields.h"
#include "core/container/run_streams.h"
#include "core/features/compose/decisions/image_search.h"
#include "core/features/compose/decisions/verdict.h"

using namespace core;

namespace {

// The services web and db, whose deployment runs. Neither has a container yet.
struct Starting : compose::Progress {
  Starting() {
    deployment.emplace().status = model::DeploymentStatus::running;
    for (const char* name : {"web", "db"}) {
      auto& group = job.groups.emplace_back();
      group.name = group.tasks.emplace_back().name = name;
      group.count = 1;
      deployment->groups[name].desired_total = 1;
    }
  }
  model::Allocation& add(const std::string& service, const std::string& task_state) {
    return allocs.emplace_back(from_json<model::Allocation>(
                                   R"({"DesiredStatus":"run","ClientStatus":"running","TaskGroup":")" +
                                   service + R"(","TaskStates":{")" + service + R"(":{)" + task_state + "}}}")
                                   .value());
  }
  model::Allocation& run(const std::string& service) {
    return add(service, R"("State":"running","StartedAt":"2030-01-01T00:00:00Z")");
  }
  compose::Verdict::Kind verdict(const std::set<std::string>& services, bool until_started = false) const {
    return judge_services(*this, services, until_started).kind;
  }
};

}  // namespace

TEST_CASE("a command waits for its own services, and for the deployment only if that is about to succeed",
          "[compose]") {
  using enum compose::Verdict::Kind;
  Starting now;
  CHECK(now.verdict({"web"}, true) == waiting);
  now.run("web");
  CHECK(now.verdict({"web"}, true) == succeeded);
  CHECK(now.verdict({"web"}) == waiting);
  now.allocs[0].health.healthy = true;
  CHECK(now.verdict({"web"}) == succeeded);
  CHECK(now.verdict({"web", "db"}) == waiting);
  now.run("db").health.healthy = true;
  CHECK(now.verdict({"web"}) == waiting);
  now.deployment->status = model::DeploymentStatus::successful;
  CHECK(now.verdict({"web"}) == succeeded);
}

TEST_CASE("a container is surplus while it stops without a successor", "[compose]") {
  Starting now;
  for (const std::string id : {"replaced", "successor", "surplus", "ended"}) {
    auto& alloc = now.run("web");
    alloc.id.text = id;
    alloc.name = id == "successor" ? "replaced" : id;
    if (id != "successor") alloc.desired_status = model::DesiredStatus::stop;
    if (id == "ended") alloc.client_status = model::ClientStatus::complete;
  }
  CHECK(now.surplus({"web"}) == std::set{AllocId{"surplus"}});
  CHECK(now.surplus({"db"}).empty());
}

TEST_CASE("a failure counts only for the commands that name the service", "[compose]") {
  using enum compose::Verdict::Kind;
  Starting now;
  now.run("web").health.healthy = true;
  now.add("db", R"("State":"pending","Restarts":1)");
  CHECK(now.verdict({"db"}, true) == does_not_start);
  CHECK(now.verdict({"db"}) == waiting);
  now.allocs[1].client_status = model::ClientStatus::failed;
  now.deployment->status = model::DeploymentStatus::failed;
  CHECK(now.verdict({"web"}) == succeeded);
  CHECK(now.verdict({"web", "db"}) == deployment_failed);
  now.deployment->status = model::DeploymentStatus::successful;
  CHECK(now.verdict({"web", "db"}) == service_failed);
}

TEST_CASE("a migration is waited for after its deployment has ended", "[compose]") {
  Starting now;
  now.job.groups[0].depends_on = {"db:complete"};
  now.deployment->status = model::DeploymentStatus::successful;
  now.run("web"), now.run("db");
  CHECK(now.verdict({"web", "db"}) == compose::Verdict::Kind::waiting);
  now.allocs[1].client_status = model::ClientStatus::complete;
  CHECK(now.verdict({"web", "db"}) == compose::Verdict::Kind::succeeded);
}

TEST_CASE("an image is looked for on several nodes, and the first failure is reported", "[compose]") {
  using State = model::ImageLookupState;
  compose::ImageSearch search(
      {.id = "", .image = "", .driver = "", .nodes = {{"a"}, {"b"}, {"c"}, {"d"}, {"e"}, {"f"}, {"g"}}});
  CHECK(!search.take(State{.node = {"b"}, .node_name = "two", .error = "no such image"}));
  CHECK(!search.take(Error{Errc::unavailable, "down"}));
  CHECK(search.request().nodes.front() == NodeId{"c"});
  SECTION("a later one has it") {
    CHECK(search.take(State{.node = {"c"}}).value().value().node == NodeId{"c"});
  }
  SECTION("none has it") {
    const State lacking{.node = {"c"}, .error = "unknown"};
    CHECK(!search.take(lacking));
    CHECK(!search.take(lacking));
    CHECK(search.take(lacking).value().error().detail == "node two: no such image");
  }
  CHECK(compose::ImageSearch({}).take(State{}).value().ok());
  CHECK(!compose::ImageSearch({}).take(State{.error = "denied"}).value().ok());
}

TEST_CASE("run takes a session only for input, and a node attaches only for a user who waits", "[compose]") {
  using enum container::RunInput::Kind;
  CHECK(container::runs_in_session({terminal}));
  CHECK(container::runs_in_session({empty_and_closed, false, true}));
  CHECK(!container::runs_in_session({empty_and_closed}));
  CHECK(!container::runs_in_session({terminal, false, false}));
  CHECK(!container::runs_in_session({terminal, true, true}));
  CHECK(container::needs_default_log("none", false));
  CHECK(!container::needs_default_log("none", true));
  CHECK(!container::needs_default_log("syslog", false));
  model::Job job;
  CHECK(!container::attaches_to_output(job, false));
  job.meta[model::kOneOffMeta] = "db";
  CHECK(container::attaches_to_output(job, false));
  CHECK(!container::attaches_to_output(job, true));
  job.parent_id = "shop.schedule.db";
  CHECK(!container::attaches_to_output(job, false));
}

TEST_CASE("compose run tells its command's own end from one that the cluster has caused", "[compose]") {
  model::Allocation alloc;
  alloc.client_status = model::ClientStatus::failed;
  model::TaskState task;
  task.events.emplace_back().type = "Not Restarting";
  alloc.task_states = model::TaskStates{{"web", task}};
  CHECK_FALSE(compose::why_cut_short(alloc));
  task.events.back().details[model::kCauseDetail] = to_word(model::EventCause::interruption);
  alloc.task_states = model::TaskStates{{"web", task}};
  CHECK(compose::why_cut_short(alloc) == "the machine has interrupted it");
  alloc.desired_status = model::DesiredStatus::stop;
  alloc.client_status = model::ClientStatus::running;
  CHECK_FALSE(compose::why_cut_short(alloc));
  alloc.client_status = model::ClientStatus::lost;
  CHECK(compose::why_cut_short(alloc) == "the node is lost");
}

TEST_CASE("an old version survives only a failed update", "[compose][job]") {
  Starting now;
  now.job.version = 5;
  now.run("web").job_version = 4;
  now.run("web").job_version = 3;
  now.run("db").job_version = 5;
  CHECK_FALSE(now.surviving_version(now.job.groups[0]).has_value());
  now.deployment->status = model::DeploymentStatus::failed;
  CHECK(now.surviving_version(now.job.groups[0]).value_or(0) == 3);
  CHECK_FALSE(now.surviving_version(now.job.groups[1]).has_value());
}
