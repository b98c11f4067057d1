// SPDX-License-Identifier: MPL-2.0
// What a server refuses to forward to a leader of an earlier release.
#include <catch2/catch.hpp>

#include "core/features/volumes/copies/volume_copy_api.h"
#include "core/features/volumes/moves/volume_move_api.h"
#include "core/server/feature_table.h"
#include "core/server/server_levels.h"
#include "tests/support/builders.h"

using namespace core;
using namespace core::server;

namespace {

const ServerId kOldLeader{"b"};

ServerLevels under_leader_of(FeatureLevel level) {
  raft::Configuration servers;
  for (const std::string id : {"a", "b"})
    servers.put({.id = ServerId{id}, .address = id + ":4647", .voter = true});
  ServerLevels levels(ServerId{"a"}, servers);
  levels.set_in_force(kLevel1);
  levels.add({kOldLeader, "old.global", level});
  return levels;
}

RegisterJob queue_of(std::int64_t max_running) {
  RegisterJob command;
  command.job = test::JobBuilder("import").type("batch").build();
  command.job.parameterized.emplace().max_running = max_running;
  return command;
}

}  // namespace

TEST_CASE("a job key that the leader would drop is refused, also in a plan", "[server][level]") {
  const auto levels = under_leader_of(kLevel2);
  const std::string refusal =
      "MaxRunning needs release 0.3 on all servers, and server old.global (b:4647) runs release 0.2: upgrade "
      "or "
      "remove it first";
  CHECK(levels.check_forwarded(queue_of(1), kOldLeader).error().detail == refusal);
  CHECK(levels.check_job(queue_of(1).job).error().detail == refusal);
  CHECK(levels.check_forwarded(queue_of(0), kOldLeader).ok());
  CHECK(levels.check_job(queue_of(0).job).ok());
  CHECK(under_leader_of(kLevel3).check_forwarded(queue_of(1), kOldLeader).ok());
}

TEST_CASE("a command is refused under a leader of a release before its own", "[server][level]") {
  CHECK_THAT(under_leader_of(kLevel4).check_forwarded(AdoptCopy{}, kOldLeader).error().detail,
             Catch::Contains("needs release 0.5 on all servers, and server old.global"));
  CHECK(under_leader_of(kLevel5).check_forwarded(AdoptCopy{}, kOldLeader).ok());
  CHECK(!under_leader_of(kLevel3).check_forwarded(MoveVolume{}, kOldLeader).ok());
  CHECK(under_leader_of(kLevel4).check_forwarded(MoveVolume{}, kOldLeader).ok());
  CHECK(under_leader_of(kLevel2).check_forwarded(TakeTurn{}, kOldLeader).ok());
}

TEST_CASE("each level has the commands that its release had", "[server][level]") {
  const auto known_at = [](FeatureLevel level) {
    int count = 0;
    CommandKinds::each([&]<class T>(std::type_identity<T>) { count += T::kSince <= level ? 1 : 0; });
    each_row(&Feature::server, &server::FeatureTable::commands,
             [&](const CommandRow& row) { count += row.since <= level ? 1 : 0; });
    return count;
  };
  CHECK(known_at(kLevel1) == 14);
  CHECK(known_at(kLevel2) == 39);
  CHECK(known_at(kLevel3) == 39);
  CHECK(known_at(kLevel4) == 66);
  CHECK(known_at(kLevel5) == 73);
}

TEST_CASE("a node's report is forwarded to any leader", "[server][level]") {
  UpdateAllocs report;
  report.allocs.emplace_back().task_states["t"].checks.emplace_back().service = "web";
  CHECK(under_leader_of(kLevel2).check_forwarded(report, kOldLeader).ok());
}
