// SPDX-License-Identifier: MPL-2.0
// Settings that decide where and when jobs run: of the cluster, of node pools, of namespaces and of jobs.
#include <catch2/catch.hpp>

#include "tests/integration/harness/cluster.h"
#include "tests/integration/harness/jobs.h"
#include "tests/integration/harness/secluded.h"
#include "tests/integration/harness/servers.h"
#include "tests/integration/harness/work.h"

using namespace integration;
using Catch::Contains;

namespace {

// A server without clients; `more` is added to its server block.
struct Server {
  explicit Server(const std::string& more = "")
      : agent({.arguments = {},
               .config =
                   without_consul() + "server {\n  enabled = true\n  bootstrap_expect = 1\n" + more + "}\n",
               .data_dir = data.path(),
               .ports = {}}) {
    agent.start();
    REQUIRE(await([&] { return agent.get("/v1/jobs").status == 200; }));
  }
  Directory data;
  Agent agent;
};

std::string with(std::string job, const std::string& lines) {
  return job.insert(job.find('\n') + 1, lines + "\n");
}

}  // namespace

TEST_CASE("a node pool has scheduler settings of its own", "[pools]") {
  const Server server;
  const auto& agent = server.agent;
  const auto apply = [&](const std::string& settings) {
    return agent.cli({"node", "pool", "apply", "-"},
                     "node_pool \"db\" {\n scheduler_config {\n" + settings + "\n}\n}\n");
  };
  CHECK_THAT(apply("scheduler_algorithm = \"tetris\"").err, Contains("invalid scheduler algorithm"));
  REQUIRE(apply("scheduler_algorithm = \"spread\"\nmemory_oversubscription_enabled = false").code == 0);
  CHECK_THAT(agent.cli({"node", "pool", "info", "db"}).out,
             Contains("Scheduler Configuration\nScheduler Algorithm             = spread\n"
                      "Memory Oversubscription Enabled = false\n"));
  const auto job = sleeper("web", 1, "memory = 16\nmemory_max = 32");
  const auto ignored = Contains("memory_max value will be ignored");
  CHECK_THAT(agent.cli({"job", "run", "-detach", "-"}, job).out, !ignored);
  CHECK_THAT(agent.cli({"job", "run", "-detach", "-"}, with(job, "node_pool = \"db\"")).out, ignored);
}

TEST_CASE("a namespace gives its jobs a default pool, and refuses those in other pools", "[pools]") {
  const Server server;
  const auto& agent = server.agent;
  for (const std::string pool : {"shop", "gpu"})
    REQUIRE(agent.cli({"node", "pool", "apply", "-"}, "node_pool \"" + pool + "\" {}\n").code == 0);
  const auto apply = [&](const std::string& settings) {
    return agent.cli({"namespace", "apply", "-"},
                     "name = \"shop\"\nnode_pool_config {\n default = \"shop\"\n" + settings + "\n}\n");
  };
  // The pool that the job gets, or why it is refused.
  const auto pool_of = [&](const std::string& job) {
    const auto ran = agent.cli({"job", "run", "-namespace=shop", "-detach", "-"}, job);
    return ran.code != 0 ? ran.err
                         : agent.cli({"job", "inspect", "-namespace=shop", "-t", "{{.NodePool}}", "web"}).out;
  };
  const auto in = [](const std::string& pool) {
    return with(sleeper("web"), "node_pool = \"" + pool + "\"");
  };
  REQUIRE(apply("allowed = []").code == 0);
  REQUIRE(agent.cli({"namespace", "apply", "-description", "of the shop", "shop"}).code == 0);
  CHECK_THAT(agent.cli({"namespace", "status", "shop"}).out,
             Contains("Node Pool Configuration\nDefault = shop\nAllowed = <none>\n"));
  CHECK(pool_of(sleeper("web")) == "shop\n");
  CHECK_THAT(agent.cli({"job", "plan", "-namespace=shop", "-"}, sleeper("web")).out,
             Catch::StartsWith("Job: \"web\""));
  CHECK(pool_of(api_job("web", "sleep 1")) == "shop\n");
  CHECK_THAT(pool_of(in("default")),
             Contains("used node pool \"default\" is not allowed in namespace \"shop\""));
  REQUIRE(apply("denied = [\"g*\"]").code == 0);
  CHECK(pool_of(in("default")) == "default\n");
  CHECK_THAT(pool_of(in("gpu")), Contains("used node pool \"gpu\" is not allowed"));
  CHECK_THAT(apply("allowed = [\"a\"]\ndenied = [\"b\"]").err, Contains("only one of allowed and denied"));
}

TEST_CASE("the first leader takes the scheduler's settings from its configuration", "[scheduler]") {
  const Server server(
      "  default_scheduler_config {\n    scheduler_algorithm = \"spread\"\n"
      "    memory_oversubscription_enabled = false\n"
      "    preemption_config {\n      batch_scheduler_enabled = true\n    }\n  }\n");
  CHECK_THAT(server.agent.get("/v1/operator/scheduler/configuration").body,
             Contains("\"SchedulerAlgorithm\":\"spread\"") &&
                 Contains("\"MemoryOversubscriptionEnabled\":false") &&
                 Contains("\"BatchSchedulerEnabled\":true") && Contains("\"ServiceSchedulerEnabled\":false"));
}

TEST_CASE("an allocation shows the memory that it may use beyond its own", "[scheduling]") {
  const Directory data;
  Agent agent({.arguments = {"-dev"},
               .config = without_consul() + only_raw_exec(),
               .data_dir = data.path(),
               .ports = {}});
  agent.start();
  REQUIRE(ready(agent));
  const auto status_when_allowed = [&](const std::string& allowed) {
    REQUIRE(agent.cli({"operator", "scheduler", "set-config", "-memory-oversubscription=" + allowed}).code ==
            0);
    const auto id = "web-" + allowed;
    REQUIRE(agent.cli({"job", "run", "-detach", "-"}, sleeper(id, 1, "memory = 16\nmemory_max = 32")).code ==
            0);
    REQUIRE(await([&] { return client_status(agent, id) == "running"; }));
    return alloc_status(agent, id);
  };
  CHECK_THAT(status_when_allowed("true"), Contains("Max: 32 MiB"));
  CHECK_THAT(status_when_allowed("false"), !Contains("Max: "));
}

TEST_CASE("a failed allocation that its job would not reschedule is replaced on request", "[reschedule]") {
  const Directory data;
  Agent agent({.arguments = {"-dev"},
               .config = without_consul() + only_raw_exec(),
               .data_dir = data.path(),
               .ports = {}});
  agent.start();
  REQUIRE(ready(agent));
  auto job = command_job("once", "exit 1");
  job.insert(job.find("    task "),
             "    restart {\n attempts = 0\n mode = \"fail\"\n}\n reschedule { attempts = 0 }\n");
  REQUIRE(agent.cli({"job", "run", "-detach", "-"}, job).code == 0);
  REQUIRE(await([&] { return client_status(agent, "once") == "failed"; }));
  const auto failed = newest_alloc(agent, "once");
  CHECK(agent.cli({"job", "eval", "once"}).code == 0);
  CHECK(newest_alloc(agent, "once") == failed);
  CHECK(agent.cli({"job", "eval", "-force-reschedule", "once"}).code == 0);
  CHECK_THAT(agent.get("/v1/allocation/" + newest_alloc(agent, "once")).body,
             Contains("\"PreviousAllocation\":\"" + failed + "\""));
}

TEST_CASE("a new leader launches no child beside one that has not ended", "[periodic][servers]") {
  Servers servers;
  const int leader = servers.leader();
  REQUIRE(leader >= 0);
  const auto& other = servers[(leader + 1) % 3];
  // Without clients, children never end. The job that may overlap shows that launches are due.
  for (const auto& [id, alone] : {std::pair<std::string, std::string>{"alone", "true"}, {"many", "false"}})
    REQUIRE(other
                .cli({"job", "run", "-"},
                     with(command_job(id, "true"),
                          "periodic {\n cron = \"@every 1s\"\n prohibit_overlap = " + alone + "\n}"))
                .code == 0);
  const auto children = [&](const std::string& id) {
    const auto list = core::json::parse(other.get("/v1/jobs?prefix=" + id + "/periodic-").body);
    return list.ok() && list->root().kind() == core::json::Kind::array ? list->root().size() : 0;
  };
  REQUIRE(await([&] { return children("alone") == 1; }));
  servers.kill(leader);
  REQUIRE(await([&] { return servers.leader() >= 0 && children("many") > 0; }));
  const auto before = children("many");
  REQUIRE(await([&] { return children("many") >= before + 2; }));
  CHECK(children("alone") == 1);
}
