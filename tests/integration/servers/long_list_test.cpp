// SPDX-License-Identifier: MPL-2.0
// Lists that are sent piece by piece.
#include <catch2/catch.hpp>

#include "core/server/rpc/methods.h"
#include "net/rpc/client_pool.h"
#include "tests/integration/harness/gossip.h"
#include "tests/support/builders.h"
#include "tests/support/test_loop.h"

using namespace integration;

TEST_CASE("a long list of allocations is the same in pieces, compressed, and read at once",
          "[integration][http]") {
  Region region("global", 1);
  REQUIRE(region.formed());
  const auto& agent = region[0];
  auto node = test::NodeBuilder(1).attribute("driver.raw_exec", "1").build();
  node.status = core::model::NodeStatus::ready;
  node.resources.cpu = node.resources.memory_mb = node.resources.disk_mb = 1'000'000;
  node.drivers = core::model::Drivers{
      {"raw_exec",
       {.attributes = {}, .detected = true, .healthy = true, .health_description = "", .update_time = {}}}};
  support::TestLoop t;
  net::rpc::ClientPool pool(t.loop, {.hello = {net::rpc::Role::client, "global", "large", "1"}},
                            core::Rng(1));
  pool.request({{"127.0.0.1", static_cast<std::uint16_t>(agent.ports().rpc)}},
               core::server::RegisterNode::kMethod, core::to_json(core::server::RegisterNode{node}), {},
               [&](const auto& answer) {
                 CHECK(answer.ok());
                 t.stop();
               });
  t.run();
  auto job = api_job("many", "exit 0", 10);
  REQUIRE(agent.put("/v1/jobs", job.replace(job.find("\"Count\":1"), 9, "\"Count\":3000")).status == 200);
  REQUIRE(await(
      [&] { return agent.get("/v1/job/many/summary").body.find("\"Starting\":3000") != std::string::npos; }));

  // The node sends no heartbeats, so its allocations change when it is taken for down.
  const auto same = [&](const std::function<std::string()>& read) {
    return await([&] { return read() == agent.get("/v1/job/many/allocations").body; });
  };
  CHECK_THAT(agent.get("/v1/allocations").headers,
             Catch::Contains("chunked") && Catch::Contains("X-Nomad-Index"));
  CHECK(same([&] { return agent.get("/v1/allocations").body; }));
  CHECK(same([&] { return agent.get("/v1/allocations?filter=JobID%3D%3Dmany").body; }));
  CHECK(same([&] { return run({"curl", "-sS", "--compressed", agent.address() + "/v1/allocations"}).out; }));
  const auto of_node = "/v1/node/" + node.id.text + "/allocations";
  CHECK(await([&] {
    const auto streamed = agent.get(of_node);
    return streamed.headers.find("chunked") != std::string::npos &&
           streamed.body == agent.get(of_node + "?per_page=5000").body;
  }));
  CHECK(agent.get("/v1/allocations?filter=JobID%3D%3Dother").body == "[]");
  CHECK(agent.get("/v1/allocations?filter=Nope%3D%3D1").status == 400);
}
