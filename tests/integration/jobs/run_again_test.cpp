// SPDX-License-Identifier: MPL-2.0
// A job file whose deployment has failed is run again.
#include <catch2/catch.hpp>

#include "tests/integration/harness/jobs.h"
#include "tests/integration/harness/work.h"

using namespace integration;
using Catch::Contains;

TEST_CASE("an unchanged job whose deployment has failed fails again, until it is stopped or purged",
          "[integration][tasks]") {
  DevNode node;
  const Directory work;
  const auto job =
      group_job("web", "service",
                "update { min_healthy_time = \"2s\" }\n" +
                    shell_task("t", "raw_exec", "test -e " + work.path() + "/mended && exec sleep 600"));
  const auto run_it = [&] { return node.agent.cli({"job", "run", "-"}, job); };
  REQUIRE(run_it().code == 1);
  REQUIRE(node.agent.cli({"system", "gc"}).code == 0);
  const auto again = run_it();
  CHECK(again.code == 1);
  CHECK_THAT(again.err, Contains("of version 0 has failed"));
  CHECK(node.agent.cli({"job", "run", "-detach", "-"}, job).code == 1);

  work.file("mended", "");
  REQUIRE(node.agent.cli({"job", "stop", GENERATE("-purge", "-yes"), "web"}).code == 0);
  CHECK(run_it().code == 0);
  CHECK(client_status(node.agent, "web") == "running");
}
