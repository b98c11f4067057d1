// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/job/kept_meta.h"

#include <catch2/catch.hpp>

#include "core/model/alloc/kept_container.h"

using namespace core;

TEST_CASE("another stop signal or grace period recreates a service's containers, once", "[compose][job]") {
  model::TaskGroup registered;
  registered.tasks.emplace_back().name = "db";
  auto next = registered;
  compose::copy_kept_meta(registered, next);
  CHECK(next.meta.empty());

  SECTION("the signal") { next.tasks[0].kill_signal = "SIGUSR1"; }
  SECTION("the grace period") { next.tasks[0].kill_timeout = std::chrono::minutes(1); }
  auto again = next;
  compose::copy_kept_meta(registered, next);
  CHECK(next.meta[model::kRecreatedMeta] == "1");
  compose::copy_kept_meta(next, again);
  CHECK(again.meta == next.meta);

  auto back = registered;
  compose::copy_kept_meta(next, back);
  CHECK(back.meta[model::kRecreatedMeta] == "2");
}
