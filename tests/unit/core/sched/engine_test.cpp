// SPDX-License-Identifier: MPL-2.0
#include <catch2/catch.hpp>

#include "tests/unit/core/sched/small_cluster.h"

TEST_CASE("a container that needs an engine is kept off nodes without one", "[oci]") {
  test::SmallCluster cluster;
  cluster.add(test::NodeBuilder(1).driver("docker").attribute("driver.docker.engine", "builtin"));
  const auto job_with = [&](const char* name, const char* network) {
    return cluster.add(test::JobBuilder(name).task("t").with([&](core::model::Job& job) {
      job.groups[0].tasks[0].driver = "docker";
      job.groups[0].tasks[0].config["network_mode"] = {network};
    }));
  };
  const auto plain = job_with("plain", R"("host")"), special = job_with("special", R"("backend")");
  cluster.run(*plain);
  cluster.run(*special);
  CHECK(cluster.allocs(*plain).size() == 1);
  CHECK(cluster.allocs(*special).empty());
  cluster.add(test::NodeBuilder(2).driver("docker").attribute("driver.docker.engine", "docker"));
  cluster.run(*special);
  CHECK(cluster.allocs(*special).size() == 1);
}
