// SPDX-License-Identifier: MPL-2.0
// Limits on the text that each allocation repeats, as commands apply them.
#include "core/model/validation/repeated_text.h"

#include <catch2/catch.hpp>

#include "core/base/limits.h"
#include "core/server/commands/commands.h"
#include "tests/support/builders.h"
#include "tests/support/memory_state.h"

using namespace core;
using namespace core::model;

namespace {

const std::string kLongText(100'000, 'x');

Job job_of(std::int64_t count, const std::string& group = "g") {
  return test::JobBuilder("web").group(group, count).task("t").build();
}

struct SizeDesk {
  test::MemoryState state;
  Rng rng{1};
  UuidSeries ids{0};
  server::Setting setting{.view = state,
                          .rng = rng,
                          .eval_ids = ids,
                          .now = WallTime{1'800'000'000'000'000'000},
                          .region = "global"};

  void store(const Job& job) { state.put(std::make_shared<const Job>(job)); }
  std::string refusal(Job job, server::RegisterJob command = {}) {
    command.job = std::move(job);
    const auto prepared = server::prepare(std::move(command), setting);
    return prepared.ok() ? "" : prepared.error().detail;
  }
};

}  // namespace

TEST_CASE("each text that allocations repeat counts, and is named", "[server][limits]") {
  using Change = void (*)(TaskGroup&);
  const std::pair<const char*, Change> changes[] = {
      {"the names of the job and the group", [](TaskGroup& g) { g.name = kLongText; }},
      {"task names", [](TaskGroup& g) { g.tasks[0].name = kLongText; }},
      {"driver names", [](TaskGroup& g) { g.tasks[0].driver = kLongText; }},
      {"port labels",
       [](TaskGroup& g) { g.networks.emplace_back().dynamic_ports.emplace_back().label = kLongText; }},
      {"port labels", [](TaskGroup& g) { g.networks.emplace_back().dynamic_ports.resize(5000); }},
      {"network settings", [](TaskGroup& g) { g.networks.emplace_back().hostname = kLongText; }},
      {"volume names", [](TaskGroup& g) { g.volumes["data"].source = kLongText; }},
      {"devices", [](TaskGroup& g) { g.tasks[0].resources->devices.text = kLongText; }},
      {"constraints",
       [](TaskGroup& g) {
         g.constraints.push_back({"${meta.x}", kLongText, "!="});
       }},
      {"services", [](TaskGroup& g) { g.services.emplace_back().tags = {kLongText}; }},
      {"services", [](TaskGroup& g) {
         g.meta["big"] = kLongText;
         g.tasks[0].env["BIG"] = "${NOMAD_META_big}";
         g.tasks[0].services.emplace_back().tags = {"${BIG}"};
       }}};
  for (const auto& [kind, change] : changes) {
    auto job = job_of(1000);
    change(job.groups[0]);
    const auto refused = check_repeated_text(job, nullptr);
    REQUIRE_FALSE(refused.ok());
    CHECK_THAT(refused.error().detail, Catch::Contains(std::string("mostly in ") + kind));
    CHECK(refused.error().detail.size() < 300);
    job.groups[0].count = 10;
    CHECK(check_repeated_text(job, nullptr).ok());
  }
}

TEST_CASE("text that is held once, and ordinary names, may have any count", "[server][limits]") {
  auto job = job_of(limits::kGroupCountMax, std::string(200, 'g'));
  job.groups[0].tasks[0].env["BIG"] = job.meta["big"] = kLongText;
  CHECK(SizeDesk().refusal(job).empty());
  CHECK(SizeDesk().refusal(job_of(1000, std::string(10'000, 'g'))).empty());
}

TEST_CASE("a stored job over the limit may change in any way but grow", "[server][limits]") {
  SizeDesk desk;
  auto job = job_of(1000, kLongText);
  CHECK_THAT(desk.refusal(job), Catch::Contains("at most 32 MiB"));
  desk.store(job);
  job.meta["release"] = "2";
  CHECK(desk.refusal(job).empty());
  CHECK(desk.refusal(job_of(900, kLongText)).empty());
  CHECK_FALSE(desk.refusal(job_of(1001, kLongText)).empty());
  server::RegisterJob revert;
  revert.reverts = true;
  CHECK(desk.refusal(job_of(1001, kLongText), revert).empty());
}

TEST_CASE("preserved counts and a dispatch do not get round the limit", "[server][limits]") {
  SizeDesk desk;
  desk.store(job_of(1000));
  auto job = job_of(1);
  job.groups[0].constraints.push_back({"${meta.x}", kLongText, "!="});
  CHECK(desk.refusal(job).empty());
  server::RegisterJob preserving;
  preserving.preserve_counts = true;
  CHECK_THAT(desk.refusal(job, preserving), Catch::Contains("at most 32 MiB"));

  auto parent = test::JobBuilder("queue").type("batch").group("g", 1000).task("t").build();
  parent.parameterized.emplace().meta_optional = {"tag"};
  parent.groups[0].services.emplace_back().tags = {"${NOMAD_META_tag}"};
  desk.store(parent);
  const auto dispatch = [&](const std::string& tag) {
    server::DispatchJob command;
    command.job = key(parent);
    command.dispatch.meta["tag"] = tag;
    return server::prepare(std::move(command), desk.setting);
  };
  CHECK(dispatch("short").ok());
  CHECK_THAT(dispatch(kLongText).error().detail, Catch::Contains("at most 32 MiB"));
}

TEST_CASE("what a node says is limited too", "[server][limits]") {
  auto node = test::NodeBuilder(1).build();
  const auto alloc =
      test::AllocBuilder(std::make_shared<const Job>(job_of(1000)), std::make_shared<const Node>(node))
          .build();
  CHECK(check_repeated_text(node).ok());
  node.resources.networks.emplace_back().device = kLongText;
  CHECK_FALSE(check_repeated_text(node).ok());

  ServiceRegistration service;
  service.tags = {std::string(10'000, 'x')};
  CHECK(registration_fits(service, alloc));
  service.tags = {kLongText};
  CHECK_FALSE(registration_fits(service, alloc));

  std::string umlauts;
  while (umlauts.size() < kLongText.size()) umlauts += "ä";
  AllocClientUpdate report;
  report.client_description = umlauts;
  report.task_states[kLongText];
  report.task_states["t"].events.assign(
      50, {"Terminated",
           {},
           kLongText,
           {{"a", kLongText}, {"b", kLongText}, {"c", kLongText}, {"exit_code", "3"}}});
  trim_report(report, alloc);
  CHECK(report.client_description.ends_with("ä..."));
  REQUIRE(report.task_states.size() == 1);
  CHECK(report.task_states["t"].events.back().details.at("exit_code") == "3");
  CHECK(to_json(report).size() < 140'000);
}
