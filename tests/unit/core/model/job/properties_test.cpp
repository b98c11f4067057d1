// SPDX-License-Identifier: MPL-2.0
// The properties that a job gets from its meta.
#include "core/model/job/properties.h"

#include <catch2/catch.hpp>

using namespace core;
using namespace core::model;

TEST_CASE("an ordinary job has no properties", "[model]") {
  Job job;
  CHECK(properties_of(job) == JobProperties{});
  job.meta["compose"] = "shop";
  CHECK(properties_of(job) == JobProperties{});
}

TEST_CASE("the properties of a job follow the keys of release 0.5", "[model]") {
  Job job;
  job.meta["compose_project"] = "shop";
  JobProperties expected{.has_long_grace_period = true, .has_loopback_resolver = true};
  SECTION("a project") {
    expected.spreads_groups = expected.awaits_reboot = expected.has_instance_volumes = true;
    expected.deploys_groups_independently = expected.fails_with_awaited_group = true;
    expected.recovers_from_unhealthy = true;
    expected.keeps_containers = expected.names_replicas = true;
  }
  SECTION("compose run") {
    job.meta["compose_run"] = "migrate";
    expected.runs_at_most_once = expected.attaches_to_output = true;
  }
  SECTION("a run of a scheduled service") {
    job.meta["compose_run"] = "report";
    job.parent_id = "shop-report";
  }
  CHECK(properties_of(job) == expected);
}

TEST_CASE("the properties of a copied job follow its own meta", "[model]") {
  Job project;
  project.meta[kProjectMeta] = "shop";
  REQUIRE(properties_of(project).keeps_containers);

  auto copy = project;
  copy.meta[kOneOffMeta] = "migrate";
  CHECK_FALSE(properties_of(copy).keeps_containers);
  CHECK(properties_of(copy).runs_at_most_once);
  copy.meta.clear();
  CHECK(properties_of(copy) == JobProperties{});
  CHECK(properties_of(project).keeps_containers);
}
