// SPDX-License-Identifier: MPL-2.0
#include "core/server/compaction.h"

#include <catch2/catch.hpp>

#include "core/base/limits.h"

using core::Index;
using core::limits::kMiB;
using core::server::Compaction;

TEST_CASE("a snapshot is due after so many entries", "[server][compaction]") {
  Compaction compaction(100, Index{10});
  CHECK_FALSE(compaction.take_due(Index{109}, false));
  CHECK(compaction.take_due(Index{110}, false));
  CHECK_FALSE(compaction.take_due(Index{111}, false));
  CHECK(compaction.take_due(Index{111}, true));
  CHECK(compaction.trailing(50) == 50);
}

TEST_CASE("a snapshot is due after so many bytes, and sooner on a small disk", "[server][compaction]") {
  const auto [free, snapshot, budget] = GENERATE(table<std::uint64_t, std::uint64_t, std::uint64_t>(
      {{100'000, 1, 256}, {100'000, 1000, 1000}, {80, 1, 10}, {4, 1, 2}, {800, 600, 150}}));
  Compaction compaction(65536, Index{});
  compaction.on_measured({.log = 0, .snapshot = snapshot * kMiB, .free = free * kMiB});
  compaction.on_applied(budget * kMiB - 1, false);
  CHECK_FALSE(compaction.take_due(Index{1}, false));
  compaction.on_applied(1, false);
  CHECK(compaction.take_due(Index{2}, false));
  CHECK_FALSE(compaction.take_due(Index{3}, false));
}

TEST_CASE("a log that is too large for its disk is cut, with its trailing entries", "[server][compaction]") {
  Compaction compaction(65536, Index{});
  compaction.on_measured({.log = 90 * kMiB, .snapshot = kMiB, .free = 5 * kMiB});
  CHECK(compaction.take_due(Index{1}, false));
  CHECK(compaction.trailing(10240) == 0);
  CHECK_FALSE(compaction.take_due(Index{2}, false));
  SECTION("unless the snapshot has no room") {
    compaction.on_measured({.log = 90 * kMiB, .snapshot = 6 * kMiB, .free = 5 * kMiB});
    CHECK_FALSE(compaction.take_due(Index{3}, false));
  }
}

TEST_CASE("the pieces of a restore make no snapshot due", "[server][compaction]") {
  Compaction compaction(65536, Index{});
  compaction.on_applied(2000 * kMiB, true);
  compaction.on_measured({.log = 2000 * kMiB, .snapshot = 0, .free = 100'000 * kMiB});
  CHECK_FALSE(compaction.take_due(Index{2000}, false));
}

TEST_CASE("only a costly snapshot is put off, and only while the disk has room", "[server][compaction]") {
  const auto [snapshot, log, free, waits] =
      GENERATE(table<std::uint64_t, std::uint64_t, std::uint64_t, bool>({{100, 300, 100'000, true},
                                                                         {1, 1, 100'000, false},
                                                                         {100, 300, 1000, false},
                                                                         {100, 2048, 100'000, false}}));
  Compaction compaction(65536, Index{});
  compaction.on_measured({.log = log * kMiB, .snapshot = snapshot * kMiB, .free = free * kMiB});
  compaction.on_applied(log * kMiB, false);
  CHECK(compaction.can_wait() == waits);
}
