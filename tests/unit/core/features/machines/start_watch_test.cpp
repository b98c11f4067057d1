// SPDX-License-Identifier: MPL-2.0
#include "core/features/machines/membership/start_watch.h"

#include <catch2/catch.hpp>

using namespace std::chrono_literals;
using core::server::CatchUp;
using core::server::StartWatch;

namespace {

core::WallTime watched_for(core::Duration time) { return core::WallTime{1} + time; }

}  // namespace

TEST_CASE("a server that catches up is awaited as long as it makes progress", "[machines]") {
  StartWatch watch(watched_for(0s));
  watch.observe(CatchUp{}, 100, watched_for(30s));
  watch.observe(CatchUp{}, 200, watched_for(60s));
  CHECK_FALSE(watch.is_stalled(watched_for(90s)));
  watch.observe(CatchUp{.loading = true}, 200, watched_for(90s));
  CHECK_FALSE(watch.is_stalled(watched_for(120s)));
  watch.observe(CatchUp{.index = 7}, 200, watched_for(120s));
  CHECK_FALSE(watch.is_stalled(watched_for(150s)));
  SECTION("it stands still") { watch.observe(CatchUp{.index = 7}, 200, watched_for(150s)); }
  SECTION("it only follows the cluster's writes") {
    watch.observe(CatchUp{.index = 8, .done = true}, 200, watched_for(120s));
    watch.observe(CatchUp{.index = 9, .done = true}, 300, watched_for(150s));
  }
  CHECK(watch.is_stalled(watched_for(160s)));
}

TEST_CASE("a new server may be ended only while it is known to be outside the cluster", "[machines]") {
  StartWatch watch(watched_for(0s));
  CHECK_FALSE(watch.may_vote(watched_for(1s)));
  CHECK_FALSE(watch.is_settled(watched_for(1s)));
  CHECK(watch.is_settled(watched_for(20s)));
  CHECK(watch.may_vote(watched_for(20s)));
  watch.observe({}, 0, watched_for(40s));
  CHECK(watch.is_stalled(watched_for(40s)));
  CHECK_FALSE(watch.may_vote(watched_for(40s)));
  watch.observe(CatchUp{}, 0, watched_for(41s));
  watch.observe({}, 0, watched_for(42s));
  CHECK(watch.may_vote(watched_for(42s)));
}
