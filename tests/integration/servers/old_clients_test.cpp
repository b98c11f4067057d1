// SPDX-License-Identifier: MPL-2.0
// What the clients of earlier releases of Nomad expect.
#include <catch2/catch.hpp>

#include "tests/integration/harness/jobs.h"

using namespace integration;

TEST_CASE("lists that were never written have index 0, and a drain by parameter stays on",
          "[integration][compat]") {
  Directory data;
  Agent agent({.arguments = {"-dev"}, .config = "", .data_dir = data.path(), .ports = {}});
  agent.start();
  REQUIRE(ready(agent));
  for (const auto* list : {"/v1/jobs", "/v1/allocations", "/v1/evaluations", "/v1/job/none/allocations"})
    CHECK_THAT(agent.get(list).headers, Catch::Contains("X-Nomad-Index: 0\r\n"));

  const auto node = "/v1/node/" + agent.cli({"node", "status", "-quiet"}).out.substr(0, 8);
  const auto drains = [&](const std::string& target) {
    return agent.get(target).body.find(R"("Drain":true)") != std::string::npos;
  };
  const auto completes = [&] {
    return await([&] { return agent.get(node).body.find(R"("Status":"complete")") != std::string::npos; });
  };
  REQUIRE(agent.put(node + "/drain?enable=true", "").status == 200);
  REQUIRE(completes());
  CHECK(drains(node));
  CHECK(drains("/v1/nodes"));
  REQUIRE(agent.put(node + "/drain?enable=false", "").status == 200);
  CHECK(!drains(node));
  REQUIRE(agent.put(node + "/drain", R"({"DrainSpec":{"Deadline":-1}})").status == 200);
  REQUIRE(completes());
  CHECK(!drains("/v1/nodes"));
}

TEST_CASE("Nomad's own pages may read the logs of an allocation whose whole id they know",
          "[integration][compat]") {
  Directory data;
  Agent agent({.arguments = {"-dev"}, .config = "", .data_dir = data.path(), .ports = {}});
  agent.start();
  REQUIRE(ready(agent));
  const auto headers = [&](const std::string& path) {
    return run({"curl", "-si", "-H", "Origin: http://pages.example", agent.address() + path}).out;
  };
  CHECK_THAT(headers("/v1/client/fs/ls/0badc0de-0000-4000-8000-000000000000"),
             Catch::Contains("Allow-Origin: http://pages.example"));
  CHECK_THAT(headers("/v1/client/fs/ls/0badc0de"), !Catch::Contains("Allow-Origin"));
  CHECK_THAT(headers("/v1/client/stats"), Catch::Contains("Allow-Origin: *"));
}

TEST_CASE("with compat v0.4.1 servers are a list, and a job stays where it is sent",
          "[integration][compat]") {
  Directory data;
  Agent agent(
      {.arguments = {"-dev"}, .config = "compat = \"v0.4.1\"\n", .data_dir = data.path(), .ports = {}});
  agent.start();
  REQUIRE(ready(agent));
  CHECK(agent.get("/v1/agent/members").body.starts_with("[{"));
  auto job = api_job("old", "exit 0");
  CHECK(agent.put("/v1/jobs", job.insert(job.find("\"ID\""), R"("Region":"elsewhere",)")).status == 200);
}
