// SPDX-License-Identifier: MPL-2.0
// What commands make of jobs that run on every node, at set times, or when asked.
#include <catch2/catch.hpp>

#include "core/base/text/base64.h"
#include "core/server/commands/commands.h"
#include "tests/support/builders.h"
#include "tests/support/memory_state.h"
#include "tests/support/printers.h"

using namespace core;
using namespace core::model;
using test::JobBuilder;
using test::MemoryState;
using test::NodeBuilder;

namespace {

struct Office {
  MemoryState state;
  Rng rng{1};
  UuidSeries ids{0};
  server::Setting setting{.view = state,
                          .rng = rng,
                          .eval_ids = ids,
                          .now = WallTime{1'800'000'000'000'000'000},
                          .region = "global"};

  template <class Event, class Command>
  Event written(Command command) {
    auto prepared = server::prepare(std::move(command), setting);
    INFO((prepared.ok() ? std::string() : prepared.error().detail));
    REQUIRE(prepared.ok());
    return std::get<server::Write>(*prepared).event.template as<Event>();
  }
  template <class Command>
  std::string refused(Command command) {
    const auto prepared = server::prepare(std::move(command), setting);
    REQUIRE_FALSE(prepared.ok());
    return prepared.error().detail;
  }
};

using Names = std::vector<std::string>;
Names jobs_of(const std::vector<Evaluation>& evals) {
  Names out;
  for (const auto& eval : evals) out.push_back(eval.job_id.text);
  return out;
}

JobPtr parameterized(const char* payload) {
  return JobBuilder("convert")
      .type("batch")
      .with([&](Job& j) {
        auto& wanted = j.parameterized.emplace();
        wanted.payload = payload;
        wanted.meta_required = {"format"};
        wanted.meta_optional = {"size"};
      })
      .share();
}
server::DispatchJob dispatch(std::optional<std::string> payload, std::map<std::string, std::string> meta) {
  server::DispatchJob command;
  command.job = {"default", {"convert"}};
  if (payload) command.dispatch.payload = to_base64(*payload);
  command.dispatch.meta = std::move(meta);
  return command;
}

}  // namespace

TEST_CASE("a node that begins to take work brings the jobs that want to run on every node",
          "[server][system]") {
  Office office;
  office.state.put(JobBuilder("here").type("system").share());
  office.state.put(
      JobBuilder("elsewhere").type("system").with([](Job& j) { j.datacenters = {"dc2"}; }).share());
  office.state.put(JobBuilder("stopped").type("system").stopped().share());
  office.state.put(JobBuilder("service").share());
  office.state.put(JobBuilder("clean").type("sysbatch").share());
  const Names expected{"clean", "here"};

  SECTION("new") {
    CHECK(jobs_of(office.written<NodeRegistered>(server::RegisterNode{NodeBuilder(1).build()}).evals) ==
          expected);
  }
  SECTION("up again") {
    const auto node = NodeBuilder(1).status(NodeStatus::down).share();
    office.state.put(node);
    const server::UpdateNodeStatus beat{
        .node = node->id, .secret_id = node->secret_id, .status = NodeStatus::ready};
    CHECK(jobs_of(office.written<NodeStatusChanged>(beat).evals) == expected);
  }
  SECTION("eligible again") {
    office.state.put(NodeBuilder(1).ineligible().share());
    CHECK(jobs_of(office
                      .written<NodeEligibilityChanged>(
                          server::SetEligibility{{test::uuid(1)}, Eligibility::eligible})
                      .evals) == expected);
  }
  SECTION("but not one that only registers again") {
    office.state.put(NodeBuilder(1).share());
    CHECK(office.written<NodeRegistered>(server::RegisterNode{NodeBuilder(1).build()}).evals.empty());
  }
}

TEST_CASE("a dispatch gives the job what it asks for, and nothing else", "[server][dispatch]") {
  Office office;
  office.state.put(parameterized("required"));
  const auto event = office.written<JobDispatched>(dispatch("data", {{"format", "png"}}));
  CHECK(event.dispatch.id.text.starts_with("convert/dispatch-1800000000-"));
  CHECK(event.evals.at(0).job_id == event.dispatch.id);
  CHECK(office.refused(dispatch("", {{"format", "png"}})) ==
        "Payload is not provided but required by parameterized job");
  CHECK(office.refused(dispatch("data", {})) == "Dispatch did not provide required meta keys: [format]");
  CHECK(office.refused(dispatch("data", {{"format", "png"}, {"sise", "3"}})) ==
        "Dispatch request included unpermitted metadata keys: [sise]");
  CHECK(office.refused(dispatch(std::string(16385, 'x'), {{"format", "png"}})) ==
        "Payload exceeds maximum size; 16385 > 16384");
  office.state.put(parameterized("forbidden"));
  CHECK(office.refused(dispatch("data", {{"format", "png"}})) ==
        "Payload provided but forbidden by parameterized job");
  office.state.put(JobBuilder("convert").type("batch").share());
  CHECK(office.refused(dispatch("data", {})) == "Specified job \"convert\" is not a parameterized job");
}

TEST_CASE("only a periodic job that is on can be started without waiting", "[server][periodic]") {
  Office office;
  const server::ForcePeriodic force{{"default", {"backup"}}};
  CHECK(office.refused(force) == "job not found");
  const auto backup = [](bool enabled) {
    return JobBuilder("backup")
        .type("batch")
        .with([&](Job& j) {
          j.periodic.emplace().spec = "@daily";
          j.periodic->enabled = enabled;
        })
        .share();
  };
  office.state.put(backup(false));
  CHECK(office.refused(force) == "can't force run a periodic job that is disabled");
  office.state.put(backup(true));
  const auto event = office.written<PeriodicLaunched>(force);
  CHECK(event.forced);
  CHECK(event.evals.at(0).triggered_by == trigger::kPeriodicJob);
  office.state.put(JobBuilder("backup").type("batch").share());
  CHECK(office.refused(force) == "can't force launch non-periodic job: the job has no periodic block");
}

TEST_CASE("a dispatched job's id can say what it is for", "[server][dispatch]") {
  Office office;
  office.state.put(parameterized("optional"));
  auto command = dispatch(std::nullopt, {{"format", "png"}});
  command.id_prefix = "night";
  CHECK(office.written<JobDispatched>(command).dispatch.id.text.starts_with(
      "convert/dispatch-night-1800000000-"));
  command.id_prefix = "a/b";
  CHECK(office.refused(command).find("without spaces and slashes") != std::string::npos);
}

TEST_CASE("a job is registered without its text if that is too long", "[server]") {
  Office office;
  office.setting.submission_bytes_max = 5;
  office.setting.versions_kept = 9;
  const auto with = [](const std::string& source) {
    server::RegisterJob command;
    command.job = JobBuilder("web").build();
    command.submission.emplace().source = source;
    return command;
  };
  const auto kept = office.written<JobRegistered>(with("short"));
  CHECK(kept.submission->source == "short");
  CHECK(kept.versions_kept == 9);
  const auto prepared = server::prepare(with("longer"), office.setting);
  const auto& write = std::get<server::Write>(*prepared);
  CHECK_FALSE(write.event.as<JobRegistered>().submission);
  CHECK(write.answer.warnings ==
        std::vector<std::string>{
            "job source size of 6 bytes exceeds maximum of 5 bytes and will be discarded"});
}

TEST_CASE("evaluations take the priority that was asked for", "[server]") {
  Office office;
  office.state.put(JobBuilder("web").share());
  const auto registered = office.written<JobRegistered>(
      server::RegisterJob{.job = JobBuilder("web").build(), .job_modify_index = {}, .eval_priority = 70});
  CHECK(registered.evals.at(0).priority == 70);
  const JobKey web{"default", {"web"}};
  CHECK(office.written<JobDeregistered>(server::DeregisterJob{.job = web, .eval_priority = 80})
            .evals.at(0)
            .priority == 80);
  CHECK(office.refused(server::DeregisterJob{.job = web, .eval_priority = 101}) ==
        "Eval priority must be between 1 and 100 inclusively");
}

TEST_CASE("a job's failed allocations can be replaced at once, and running ones stopped without delay",
          "[server]") {
  Office office;
  const auto job = JobBuilder("web").share();
  const auto node = NodeBuilder(1).share();
  office.state.put(job);
  office.state.put(node);
  const auto runs = test::AllocBuilder(job, node, 0).id(test::uuid(1)).share();
  office.state.put(runs);
  office.state.put(test::AllocBuilder(job, node, 1)
                       .id(test::uuid(2))
                       .with([](Allocation& alloc) { alloc.client_status = ClientStatus::failed; })
                       .share());
  const auto event = office.written<AllocTransitionsSet>(server::EvaluateJob{key(*job), true});
  REQUIRE(event.allocs.size() == 1);
  CHECK(event.allocs.at({test::uuid(2)}).force_reschedule == true);
  CHECK(office.written<EvalsUpdated>(server::EvaluateJob{key(*job), false}).evals.size() == 1);

  const auto stopped =
      office.written<JobDeregistered>(server::DeregisterJob{.job = key(*job), .no_shutdown_delay = true});
  REQUIRE(stopped.allocs.size() == 1);
  CHECK(stopped.allocs.at(runs->id).no_shutdown_delay == true);
  const auto one = office.written<AllocTransitionsSet>(server::StopAlloc{runs->id, true, true});
  CHECK(one.allocs.at(runs->id).force_reschedule == true);
  CHECK(one.allocs.at(runs->id).reschedule == true);
  CHECK_FALSE(one.allocs.at(runs->id).migrate);
}

TEST_CASE("an allocation that could not go elsewhere is stopped all the same", "[server]") {
  Office office;
  const bool canary = GENERATE(true, false);
  const auto job = JobBuilder("web").type(canary ? "service" : "system").share();
  const auto node = NodeBuilder(1).share();
  const auto alloc =
      test::AllocBuilder(job, node, 0).with([&](Allocation& made) { made.health.canary = canary; }).share();
  office.state.put(job).put(node).put(alloc);
  const auto event = office.written<AllocTransitionsSet>(
      server::StopAlloc{.alloc = alloc->id, .no_shutdown_delay = false, .reschedule = true});
  CHECK(event.allocs.at(alloc->id).migrate == true);
}
