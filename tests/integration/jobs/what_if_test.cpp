// SPDX-License-Identifier: MPL-2.0
// What the scheduler would do, and moves that make room.
#include <catch2/catch.hpp>

#include "tests/integration/harness/cluster.h"
#include "tests/integration/harness/jobs.h"

using namespace integration;

namespace {

bool has(const std::string& text, const std::string& part) { return text.find(part) != std::string::npos; }

// A server, and two clients of 1000 MHz each. `more` is added to the server block.
struct Two {
  explicit Two(const std::string& more = "")
      : server({.arguments = {},
                .config = "server {\n  enabled = true\n  bootstrap_expect = 1\n" + more + "}\n",
                .data_dir = data[0].path(),
                .ports = {}}),
        a(client("a", 1)),
        b(client("b", 2)) {
    server.start();
    a.start();
    b.start();
    REQUIRE(ready(server, 2));
  }
  Agent::Options client(const std::string& name, std::size_t number) const {
    return {.arguments = {},
            .config = "name = \"" + name +
                      "\"\nclient {\n  enabled = true\n  network_interface = \"lo\"\n  cpu_total_compute = "
                      "1000\n  servers = [\"127.0.0.1:" +
                      std::to_string(server.ports().rpc) +
                      "\"]\n  options = { \"driver.raw_exec.enable\" = \"true\" }\n}\n",
            .data_dir = data[number].path(),
            .ports = {}};
  }
  // Runs the job on that node, if one is given, and waits for it.
  void run(const std::string& id, int cpu, const std::string& node) const {
    REQUIRE(server.cli({"job", "run", "-detach", "-"}, job(id, cpu, node)).code == 0);
    REQUIRE(await([&] { return client_status(server, id) == "running"; }));
  }
  static std::string job(const std::string& id, int cpu, const std::string& node = "") {
    const auto only =
        node.empty()
            ? ""
            : "  constraint {\n    attribute = \"${node.unique.name}\"\n    value = \"" + node + "\"\n  }\n";
    auto text = sleeper(id);
    text.replace(text.find("cpu = 20"), 8, "cpu = " + std::to_string(cpu));
    text.insert(text.find('\n') + 1, only + "  update { max_parallel = 0 }\n");
    return text;
  }
  std::string where(const std::string& id) const {
    return server.sql("select node_name from alloc where job_id = '" + id +
                      "' and desired_status = 'run' and client_status = 'running'");
  }
  Directory data[3];
  Agent server, a, b;
};

}  // namespace

TEST_CASE("a simulation tells what a drain would do, from the servers or a snapshot", "[simulate]") {
  const Two two;
  two.run("small", 400, "");
  two.run("large", 800, "");
  const auto home = two.where("large").substr(0, 1);
  const std::vector<std::string> drain{"simulate", "-drain", home};
  const auto index = two.server.get("/v1/jobs").index;
  const auto live = two.server.cli(drain);
  INFO(live.out + live.err);
  CHECK(live.code == 2);
  CHECK(has(live.out, "Job \"large\", group \"g\": 1 allocation would find no place"));
  CHECK(has(live.out, "Dimension \"cpu\" exhausted on 1 nodes"));
  const Directory folder;
  const auto file = folder.path() + "/state.snap";
  REQUIRE(two.server.cli({"operator", "snapshot", "save", file}).code == 0);
  auto offline = drain;
  offline.insert(offline.end(), {"-snapshot", file});
  CHECK(run(nomad(offline)).out == live.out);
  offline.insert(offline.end(), {"-add-nodes", "1:like " + home});
  const auto grown = run(nomad(offline));
  CHECK(grown.code == 0);
  CHECK(has(grown.out, "simulated-1"));
  CHECK(two.server.get("/v1/jobs").index == index);
  CHECK(two.where("large").substr(0, 1) == home);
  CHECK(two.server.cli({"simulate", "-drain", "nowhere"}).err ==
        "Error simulating: Unexpected response code: 404 (there is no node \"nowhere\")\n");
}

TEST_CASE("rebalancing moves a service, and what was blocked runs in its place", "[rebalance]") {
  const Two two;
  two.run("left", 500, "a");
  two.run("small", 400, "b");
  two.run("small", 400, "");  // it may run on any node now
  REQUIRE(two.where("small") == "b\n");
  REQUIRE(two.server.cli({"job", "run", "-detach", "-"}, Two::job("big", 900)).code == 0);
  REQUIRE(await([&] {
    return two.server.sql("select count(*) from eval where job_id = 'big' and status = 'blocked'") == "1\n";
  }));
  const auto planned = two.server.cli({"system", "rebalance"});
  INFO(planned.out + planned.err);
  CHECK(has(planned.out, "makes room for group \"g\" of job \"big\""));
  CHECK(two.where("small") == "b\n");
  CHECK(two.server.cli({"system", "rebalance", "-apply"}).code == 0);
  CHECK(await([&] { return two.where("big") == "b\n"; }));
  CHECK(await([&] { return two.where("small") == "a\n"; }));
}

TEST_CASE("a server that is configured to rebalance makes room by itself", "[rebalance]") {
  const Two two("  rebalance {\n    enabled = true\n    interval = \"1s\"\n  }\n");
  two.run("left", 500, "a");
  two.run("small", 400, "b");
  two.run("small", 400, "");
  REQUIRE(await([&] { return two.where("small") == "b\n"; }));
  REQUIRE(two.server.cli({"job", "run", "-detach", "-"}, Two::job("big", 900)).code == 0);
  CHECK(await([&] { return two.where("big") == "b\n" && two.where("small") == "a\n"; }));
}
