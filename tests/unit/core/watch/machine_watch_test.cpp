// SPDX-License-Identifier: MPL-2.0
#include "core/watch/machine_watch.h"

#include <catch2/catch.hpp>

#include "core/watch/server_watch.h"

namespace {

using namespace std::chrono_literals;
using core::Instant;
using core::model::ConditionKind;
using namespace core::watch;

std::vector<DiskSpace> disk_with(std::uint64_t free_mb, std::uint64_t free_inodes = 900'000) {
  return {{"/roomy", 1ULL << 40, 1ULL << 39, 0, 0},
          {"/data", 10'000ULL << 20, free_mb << 20, 1'000'000, free_inodes}};
}

}  // namespace

TEST_CASE("a disk near its threshold is reported once", "[watch]") {
  MachineWatch watch;
  int reports = 0;
  for (int second = 0; second < 600; second += 2)
    reports += watch.on_disks(disk_with(second % 60 < 10 ? 990 : 1100), Instant(1s * second));
  CHECK(reports == 1);
  REQUIRE(watch.conditions().size() == 1);
  CHECK(watch.conditions()[0].subject == "/data");
  CHECK_FALSE(watch.conditions()[0].severe);

  CHECK(watch.on_disks(disk_with(100), Instant(600s)));
  CHECK(watch.conditions()[0].severe);
  CHECK_FALSE(watch.on_disks(disk_with(5000), Instant(602s)));
  CHECK(watch.on_disks(disk_with(5000), Instant(612s)));
  CHECK(watch.conditions().empty());
}

TEST_CASE("a short peak of disk use is no condition, and a lack of inodes is one", "[watch]") {
  MachineWatch watch;
  CHECK_FALSE(watch.on_disks(disk_with(900), Instant(0s)));
  CHECK_FALSE(watch.on_disks(disk_with(5000), Instant(2s)));
  CHECK_FALSE(watch.on_disks(disk_with(900), Instant(4s)));
  const auto found = disk_conditions(disk_with(5000, 30'000));
  REQUIRE(found.size() == 1);
  CHECK(found[0].kind == ConditionKind::inodes_full);
}

TEST_CASE("a slow answer is no skew, and one measurement is not enough", "[watch]") {
  const core::WallTime ours{1'790'000'000'000'000'000};
  CHECK(clock_lead(ours + -9s, ours, 10s) == 0s);
  CHECK(clock_lead(ours + -15s, ours, 10s) == -5s);
  CHECK(clock_lead(ours + 3s, ours, 10s) == 3s);

  MachineWatch watch;
  CHECK_FALSE(watch.on_clock(1h, Instant(0s)));
  CHECK_FALSE(watch.on_clock(0s, Instant(10s)));
  CHECK_FALSE(watch.on_clock(-5min, Instant(20s)));
  CHECK(watch.on_clock(-5min, Instant(30s)));
  CHECK(watch.conditions().at(0).severe);
  CHECK(watch.conditions().at(0).detail == "its clock is 5m0s behind the servers'");
}

TEST_CASE("the leader is blamed if the other servers agree, and a removed server is forgotten", "[watch]") {
  const auto answer = [](core::Duration lead) { return ServerWatch::Answered{{"", "name", {}, {}}, lead}; };
  ServerWatch watch;
  ServerWatch::Round round{{"leader", answer(0s)}, {"b", answer(90s)}, {"c", answer(90s)}};
  CHECK_FALSE(watch.advance(round, {}, Instant(0s), {1}));
  const auto stored = watch.advance(round, {}, Instant(4s), {1});
  REQUIRE(stored);
  REQUIRE(stored->servers.size() == 1);
  CHECK(stored->servers.contains("leader"));
  CHECK_FALSE(watch.advance(round, *stored, Instant(8s), {2}));
  round.erase("leader");
  CHECK(ServerWatch().advance(round, *stored, Instant(12s), {3}) == core::model::ServerConditions{});
}

TEST_CASE("a reported condition keeps the date that the servers gave it", "[watch]") {
  const core::model::Conditions stored{{.kind = ConditionKind::disk_full, .since = {{5}}}};
  core::model::Conditions reported{{.kind = ConditionKind::firewall, .since = {{999}}},
                                   {.kind = ConditionKind::disk_full},
                                   {.kind = ConditionKind::disk_full, .severe = true}};
  core::model::date_conditions(reported, stored, {7});
  REQUIRE(reported.size() == 2);
  CHECK(reported[0].since.at.ns == 5);
  CHECK(reported[1].since.at.ns == 7);
}

TEST_CASE("a disk that cannot be written is severe, however much of it is free", "[watch]") {
  MachineWatch watch;
  auto disks = disk_with(5000);
  disks[1].unwritable = true;
  CHECK(watch.on_disks(disks, Instant(0s)));
  REQUIRE(watch.conditions().size() == 1);
  CHECK(watch.conditions()[0].severe);
  CHECK(watch.conditions()[0].detail == "the file system of /data is read-only, or has failed");
  for (const auto at : {10s, 30s}) watch.on_disks(disk_with(5000), Instant(at));
  CHECK(watch.conditions().empty());
}
