// SPDX-License-Identifier: MPL-2.0
// Commands that check job files, and that watch or restart tasks on another node than the one that is asked.
#include <catch2/catch.hpp>

#include <csignal>
#include <cstdlib>

#include "tests/integration/harness/jobs.h"
#include "tests/integration/harness/other_process.h"
#include "tests/integration/harness/work.h"

using namespace integration;
using Catch::Contains;

namespace {

// The number at the beginning of the cell below this heading of a table.
double number_below(const std::string& text, const std::string& heading) {
  const auto at = text.find(heading);
  if (at == std::string::npos) return -1;
  const auto column = at - (text.rfind('\n', at) + 1);
  return std::atof(text.c_str() + std::min(text.find('\n', at) + 1 + column, text.size()));
}

std::string faults_in(const std::string& file) {
  const auto ran = run(nomad({"job", "validate", "-"}), {}, file);
  CHECK(ran.code == 1);
  return ran.err;
}

}  // namespace

TEST_CASE("job validate names the line of each option that a driver would refuse", "[integration][cli]") {
  const auto faults = faults_in(R"(job "a" {
  group "g" {
    task "type" {
      driver = "exec"
      config {
        command = "a"
        args    = [["b"]]
      }
    }
    task "missing" {
      driver = "java"
      config {}
    }
    dynamic "task" {
      for_each = ["made"]
      labels   = [task.value]
      content {
        driver = "docker"
        config = {
          image   = "a"
          logging = { drivr = "b" }
        }
      }
    }
  }
  task "alone" {
    driver = "raw_exec"
    config {
      comand = "a"
    }
  }
})");
  CHECK_THAT(faults,
             Contains(R"(stdin:7,9-13: Task group g: Task type: exec config: "args" must be a list)"));
  CHECK_THAT(faults,
             Contains(R"(stdin:12,7-13: Task group g: Task missing: java config: "jar_path" or "class")"));
  CHECK_THAT(faults, Contains(R"(stdin:21,11-18: Task group g: Task made: docker config: unknown option)"));
  CHECK_THAT(faults,
             Contains(R"(stdin:29,7-13: Task group alone: Task alone: raw_exec config: unknown option)"));
  CHECK_THAT(faults_in(R"({"Job": {"ID": "a", "TaskGroups": [{"Name": "g", "Tasks": [
    {"Name": "t", "Driver": "qemu", "Config": {
      "image_path": "a",
      "guest_agent": "perhaps"}}]}]}})"),
             Contains("stdin:4,") && Contains(R"("guest_agent" must be true or false)"));
}

TEST_CASE("job validate and the HTTP API find the same faults in options and constraints",
          "[integration][cli]") {
  const std::string job = R"({"Job": {"ID": "a", "Datacenters": ["dc1"],
    "Constraints": [{"LTarget": "${node.class}", "Operand": "regexp", "RTarget": "(a"}],
    "TaskGroups": [{"Name": "g", "Tasks": [{"Name": "t", "Driver": "java", "Config": {}}]}]}})";
  const DevNode node;
  for (const auto& faults : {faults_in(job), node.agent.put("/v1/validate/job", job).body})
    CHECK_THAT(faults, Contains("Regular expression failed to compile") && Contains("Task t: java config: "));
}

TEST_CASE("the resource usage and the log of a client are shown to a user of its server",
          "[integration][cli]") {
  const DevNode server;
  ExtraClient client(server);
  const auto id = node_id_of(client.agent);
  const auto there = "constraint {\n attribute = \"${node.unique.id}\"\n value = \"" + id + "\"\n}\n";
  // The shell holds 8 MB.
  const auto script = "x=$(head -c 8000000 /dev/zero | tr '\\0' x); echo began; sleep 1000 & wait";
  run_job(server.agent, group_job("large", "service", there + shell_task("t", "raw_exec", script)));
  REQUIRE(reaches(server.agent, "large", "running"));
  const auto alloc = newest_alloc(server.agent, "large");
  REQUIRE(await([&] { return server.agent.cli({"alloc", "logs", alloc}).out == "began\n"; }));

  std::string used;
  CHECK(await([&] {
    used = server.agent.cli({"alloc", "status", "-stats", alloc}).out;
    return number_below(used, "RSS") >= 7 && number_below(used, "RSS") < 64;  // MiB
  }));
  CHECK_THAT(used, Contains("Memory Stats") && Contains("CPU Stats"));
  const auto host = server.agent.cli({"node", "status", "-stats", id});
  CHECK(host.err == "");
  CHECK_THAT(host.out,
             Contains("CPU Stats") && Contains("cpu0") && Contains("Available") && Contains("MountPoint"));

  const OtherProcess monitor(nomad({"monitor", "-node-id", id}), {"NOMAD_ADDR=" + server.agent.address()});
  CHECK(await([&] {
    client.agent.signal(SIGHUP);  // only the client logs this
    return monitor.log().find("configuration reloaded") != std::string::npos;
  }));
}

TEST_CASE("job restart begins a batch when the one before runs again", "[integration][cli]") {
  const DevNode node;
  const auto diary = node.data.file("diary", "");
  run_job(node.agent,
          group_job("three", "service",
                    "count = 3\n" + shell_task("t", "raw_exec",
                                               "trap 'printf s >>" + diary + "; until grep -q ss " + diary +
                                                   "; do sleep 0.05; done; sleep 0.3; printf e >>" + diary +
                                                   "; exit' INT TERM; echo >>" + diary +
                                                   ".starts; while :; do sleep 0.05; done")));
  const auto starts = [&] { return text_of_file(diary + ".starts").size(); };
  const auto running = [&] {
    return node.agent.get("/v1/job/three/summary").body.find("\"Running\":3") != std::string::npos;
  };
  REQUIRE(await([&] { return starts() == 3 && running(); }));
  const auto ran = node.agent.cli({"job", "restart", "-batch-size=2", "three"});
  INFO(ran.out << ran.err);
  CHECK(ran.code == 0);
  CHECK(text_of_file(diary) == "sseese");  // two are signalled and end; only then the third
  CHECK(await([&] { return starts() == 6 && running(); }));

  const auto old = newest_alloc(node.agent, "three");
  CHECK(node.agent.cli({"job", "restart", "-reschedule", "-batch-size=100%", "three"}).code == 0);
  CHECK(await([&] { return starts() == 9 && running(); }));
  CHECK(newest_alloc(node.agent, "three") != old);
}
