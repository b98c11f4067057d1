// SPDX-License-Identifier: MPL-2.0
#include "core/watch/disk_cause.h"

#include <catch2/catch.hpp>
#include <functional>

using namespace core;
using namespace core::watch;
using Catch::Contains;
using model::DiskConsumer;

namespace {

constexpr std::uint64_t kMega = 1 << 20;

// A disk with two volumes and other files, read every two seconds.
struct FillingDisk {
  explicit FillingDisk(std::uint64_t free_mb) : size((free_mb + 5000) * kMega) {}

  // `write` is called once a second.
  void pass(
      Duration time, const std::function<void()>& write = [] {}) {
    for (const auto end = now + time; now < end; now += 2s) {
      write();
      write();
      const DiskSpace disk{"/data", size, size - std::min(size, large + small + other)};
      machine.on_disks({disk}, now);
      const auto before = cause.condition();
      const auto* shortage = model::find_condition(machine.conditions(), model::ConditionKind::disk_full);
      if (cause.on_disks({disk}, shortage, now, WallTime{} + now.time_since_epoch())) {
        ++surveys;
        cause.on_survey({disk,
                         {{{DiskConsumer::Kind::volume, "large"}, large},
                          {{DiskConsumer::Kind::volume, "small"}, small}}},
                        now);
      }
      changes += before != cause.condition() ? 1 : 0;
    }
  }
  std::string detail() const { return cause.condition().value().detail; }

  std::uint64_t size, large = 4000 * kMega, small = 0, other = 1000 * kMega;
  MachineWatch machine;
  DiskCause cause;
  Instant now{};
  int surveys = 0, changes = 0;
};

}  // namespace

TEST_CASE("a volume that fills the disk is named hours ahead, in a text that stays", "[watch][disk]") {
  FillingDisk d(36'000);  // five hours
  const auto grow = [&] { d.small += 2 * kMega; };
  d.pass(70min, grow);
  CHECK_THAT(d.detail(),
             Contains("volume small has grown to") && Contains("2.0 MiB/s") && Contains("T05:00:00Z"));
  CHECK(d.cause.report() == model::DiskReport{true, DiskConsumer{DiskConsumer::Kind::volume, "small"}});
  d.pass(2h, grow);
  CHECK(d.changes == 1);
  d.pass(100min, grow);
  CHECK_THAT(d.detail(), Contains("volume small") && Contains("nearly full") && Contains("T05:00:00Z"));
  CHECK_FALSE(d.cause.report().is_forecast);
  CHECK(d.changes == 2);
  d.small = 0;
  d.pass(2min);
  CHECK_FALSE(d.cause.condition());
  CHECK(d.cause.report() == model::DiskReport{});
}

TEST_CASE("a small disk is announced within two minutes, until the growth ends", "[watch][disk]") {
  FillingDisk d(1200);
  d.pass(90s, [&] { d.small += 2 * kMega; });
  CHECK_THAT(d.detail(), Contains("volume small"));
  d.pass(3min);
  CHECK_FALSE(d.cause.condition());
}

TEST_CASE("a forecast outlasts a restart, until the growth ends", "[watch][disk]") {
  FillingDisk d(36'000);
  const auto grow = [&] { d.small += 2 * kMega; };
  d.pass(70min, grow);
  const auto announced = d.detail();
  const auto stored = from_json<DiskForecast>(to_json(d.cause.forecast().value()));
  REQUIRE(stored.ok());
  d.cause = {};
  d.cause.resume(*stored, d.now);
  d.pass(GENERATE(1min, 90min), grow);
  CHECK(d.detail() == announced);
  CHECK(d.changes == 1);
  d.pass(stored->full_at.at - (WallTime{} + d.now.time_since_epoch()));
  CHECK_FALSE(d.cause.condition());
  CHECK_FALSE(d.cause.forecast());
}

TEST_CASE("a sound disk is not surveyed, and neither a burst nor a pull is announced", "[watch][disk]") {
  FillingDisk d(36'000);
  d.pass(10h, [&] { d.large += 10'000; });
  d.pass(20s, [&] { d.small += 300 * kMega; });
  d.pass(10h);
  CHECK(d.surveys == 0);
  d.pass(3min, [&] { d.other += 50 * kMega; });
  d.pass(1h);
  CHECK(d.changes == 0);
}

TEST_CASE("a lasting loss is announced also if no consumer explains it", "[watch][disk]") {
  FillingDisk d(15'000);
  d.pass(20min, [&] { d.other += 2 * kMega; });
  CHECK_THAT(d.detail(), Catch::StartsWith("the disk of /data loses 2.0 MiB/s"));
  CHECK_FALSE(d.cause.report().consumer);
}

TEST_CASE("on a disk that is suddenly full, only a large consumer is named", "[watch][disk]") {
  FillingDisk d(30'000);
  const bool by_volume = GENERATE(false, true);
  (by_volume ? d.small : d.other) += 29'900 * kMega;
  d.pass(20s);
  CHECK(d.cause.condition().value().severe);
  CHECK(d.detail().starts_with(by_volume ? "volume small holds 29 GiB; the disk" : "the disk"));
}
