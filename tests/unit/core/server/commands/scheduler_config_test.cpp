// SPDX-License-Identifier: MPL-2.0
// Settings of the scheduler: what is stored, and what they refuse.
#include "core/model/settings/scheduler_config.h"

#include <catch2/catch.hpp>

#include "core/server/commands/commands.h"
#include "tests/support/builders.h"
#include "tests/support/memory_state.h"
#include "tests/support/printers.h"

using namespace core;
using namespace core::model;

namespace {

struct Desk {
  test::MemoryState state;
  Rng rng{1};
  UuidSeries ids{0};
  server::Setting setting{.view = state,
                          .rng = rng,
                          .eval_ids = ids,
                          .now = WallTime{1'800'000'000'000'000'000},
                          .region = "global"};

  std::string refusal(const SchedulerConfig& config) {
    const auto prepared = server::prepare(
        server::ChangeRecords{{.only_if = {}, .records = {to_record(config)}, .removed = {}}}, setting);
    return prepared.ok() ? "" : prepared.error().detail;
  }
};

SchedulerConfig with_algorithm(const char* name) {
  SchedulerConfig out;
  out.algorithm = name;
  return out;
}

}  // namespace

TEST_CASE("settings that would have no effect are refused", "[server][scheduler]") {
  Desk desk;
  CHECK(desk.refusal(default_scheduler_config()).empty());
  CHECK(desk.refusal({}).empty());
  CHECK(desk.refusal(with_algorithm("tetris")) == "invalid scheduler algorithm: tetris");
  auto limited = with_algorithm("spread");
  limited.node_limit = 5;
  CHECK(desk.refusal(limited).find("must be 0") != std::string::npos);
  CHECK_FALSE(
      server::prepare(server::ChangeRecords{{.only_if = {}, .records = {}, .removed = {kSchedulerRecord}}},
                      desk.setting)
          .ok());
}

TEST_CASE("stored settings replace those of the configuration", "[server][scheduler]") {
  Desk desk;
  const auto own = with_algorithm("spread");
  CHECK(scheduler_config(desk.state, own).algorithm == "spread");
  desk.state.apply(
      {{.index = Index{5},
        .fact = RecordChanged{std::make_shared<const Record>(to_record(default_scheduler_config()))}}});
  const auto stored = scheduler_config(desk.state, own);
  CHECK(stored.algorithm == "binpack");
  CHECK(stored.preemption.system);
  CHECK(stored.memory_oversubscription);
}

TEST_CASE("while jobs are rejected, only management tokens register them", "[server][scheduler]") {
  Desk desk;
  desk.setting.rejects_jobs = true;
  const auto refused = [&](bool by_management) {
    const auto prepared =
        server::prepare(server::RegisterJob{.job = test::JobBuilder("web").task("t").build(),
                                            .enforce_index = false,
                                            .job_modify_index = {},
                                            .preserve_counts = false,
                                            .by_management = by_management},
                        desk.setting);
    return !prepared.ok() && prepared.error().code == Errc::denied;
  };
  CHECK(refused(false));
  CHECK_FALSE(refused(true));
}

TEST_CASE("a memory_max that the cluster does not allow is warned of", "[server][scheduler]") {
  Desk desk;
  const auto warnings = [&] {
    server::RegisterJob command;
    command.job = test::JobBuilder("web").group("g").task("t", 100, 100).build();
    command.job.groups[0].tasks[0].resources->memory_max_mb = 200;
    auto prepared = server::prepare(std::move(command), desk.setting);
    REQUIRE(prepared.ok());
    return std::get<server::Write>(*prepared).answer.warnings;
  };
  CHECK(warnings().empty());
  desk.setting.memory_max = false;
  REQUIRE(warnings().size() == 1);
  CHECK(warnings()[0].find("Task \"g.t\" memory_max value will be ignored") != std::string::npos);
}
