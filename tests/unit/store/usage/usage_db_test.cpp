// SPDX-License-Identifier: MPL-2.0
#include "store/usage/usage_db.h"

#include <catch2/catch.hpp>
#include <filesystem>
#include <fstream>

#include "store/env_posix.h"
#include "tests/support/temp_dir.h"

namespace {

using namespace std::chrono_literals;
using core::WallTime;
using store::usage::UsageDb;

const WallTime kFirstSample{1'790'006'400'000'000'000};

// Half a minute at 100 MHz and 64 MiB, with one OOM kill.
core::usage::Sample usage_sample(const std::string& alloc, WallTime time, const std::string& parent = "") {
  return {{alloc, "t", "default", parent.empty() ? "web" : parent + "/run", parent, "g"},
          time,
          {30'000, 3'000'000, 30'000LL * 65536, 65536, 0, 1}};
}

std::vector<core::usage::TaskUsage> usage_since(UsageDb& db, WallTime since, WallTime now,
                                                const std::string& job = "web") {
  return db.read({.range = core::usage::range_of(since, now), .ns = "default", .job = job}).value().tasks;
}

}  // namespace

TEST_CASE("usage is kept for two weeks, in ever longer intervals", "[store][usage]") {
  test::TempDir dir;
  store::PosixEnv env;
  UsageDb db(env, dir.path());
  for (auto time = kFirstSample; time < kFirstSample + 10min; time = time + 30s)
    REQUIRE(
        db.write({usage_sample("a1", time), usage_sample("a2", time), usage_sample("a3", time, "cron")}, time)
            .ok());
  const auto early = usage_since(db, kFirstSample, kFirstSample + 10min).at(0);
  CHECK(early.points.size() == 20);
  CHECK(early.instances.size() == 2);
  CHECK(usage_since(db, kFirstSample, kFirstSample + 10min, "cron").at(0).use.oom_kills == 20);

  REQUIRE(db.write({}, kFirstSample + 330h).ok());
  CHECK(usage_since(db, kFirstSample, kFirstSample + 10min).empty());
  const auto late = usage_since(db, kFirstSample, kFirstSample + 330h).at(0);
  CHECK(late.points.size() == 1);
  CHECK(late.use.cpu == 100);
  CHECK(late.use.memory_peak_mb == 64);
  CHECK(late.use.oom_kills == 40);

  REQUIRE(db.write({}, kFirstSample + 337h).ok());
  CHECK(usage_since(db, kFirstSample, kFirstSample + 330h).empty());
}

TEST_CASE("a damaged usage database is replaced", "[store][usage]") {
  test::TempDir dir;
  store::PosixEnv env;
  REQUIRE(UsageDb(env, dir.path()).write({usage_sample("a1", kFirstSample)}, kFirstSample).ok());
  const auto offset = GENERATE(0, 4096);
  std::fstream(dir / "usage.db", std::ios::in | std::ios::out).seekp(offset) << std::string(12288, 'x');
  UsageDb db(env, dir.path());
  REQUIRE(db.write({usage_sample("a2", kFirstSample)}, kFirstSample).ok());
  CHECK(db.take_loss());
  CHECK(usage_since(db, kFirstSample, kFirstSample + 1min).at(0).instances.at(0).alloc == "a2");
}

TEST_CASE("a usage database at its limit drops the oldest rows", "[store][usage]") {
  test::TempDir dir;
  store::PosixEnv env;
  auto time = kFirstSample;
  {
    UsageDb db(env, dir.path(), 200'000);
    for (int hour = 0; hour < 300; ++hour) {
      time = time + 1h;
      std::vector<core::usage::Sample> samples;
      for (int i = 0; i < 30; ++i) samples.push_back(usage_sample(std::to_string(hour * 100 + i), time));
      REQUIRE(db.write(samples, time).ok());
    }
    CHECK(usage_since(db, time + -1min, time).at(0).instances.size() == 30);
  }
  CHECK(std::filesystem::file_size(dir / "usage.db") < 250'000);
}
