// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/job/renewal.h"

#include <catch2/catch.hpp>

#include "core/features/compose/job/stopping.h"
#include "tests/support/builders.h"

using namespace core::compose;

TEST_CASE("an interrupted renewal is finished only if it has deleted a volume", "[compose][volume]") {
  using Words = std::set<std::string>;
  auto job = test::JobBuilder("shop").group("db").task("db").group("web").task("web").build();
  REQUIRE(stop_groups(Progress{job}, {"db", "web"}, job).ok());
  mark_renewing(job.groups[0], {"rows", "journal"});
  mark_renewing(job.groups[1], {"cache"});
  CHECK(interrupted_renewal(job, {"db", "web"}, {"rows", "journal", "cache"}).to_delete.empty());
  const auto half = interrupted_renewal(job, {"db"}, {"journal", "cache", "named"});
  CHECK(half.to_delete == Words{"journal"});
  CHECK(half.others == Words{"web"});

  // What a service has written after a start is no longer the renewal's to delete.
  start_groups(Progress{job}, {"db"}, job);
  REQUIRE(stop_groups(Progress{job}, {"db"}, job).ok());
  CHECK(interrupted_renewal(job, {"db"}, {"journal", "cache"}).to_delete.empty());

  // Likewise if `job scale` has started it, which leaves the meta.
  mark_renewing(job.groups[0], {"rows", "journal"});
  job.groups[0].count = 1;
  REQUIRE(stop_groups(Progress{job}, {"db"}, job).ok());
  CHECK(interrupted_renewal(job, {"db"}, {"journal", "cache"}).to_delete.empty());
}
