// SPDX-License-Identifier: MPL-2.0
// The order in which the tasks of a group start and stop: `lifecycle` and `leader`.
#include <catch2/catch.hpp>

#include <fstream>

#include "tests/integration/harness/jobs.h"
#include "tests/integration/harness/work.h"

using namespace integration;
using Catch::Contains;

namespace {

// Scripts note what they do in the file "order", and wait for files that the test creates.
std::string step(const std::string& name, const std::string& script, const std::string& more = "") {
  return shell_task(name, "raw_exec",
                    "cd $NOMAD_ALLOC_DIR/data; note() { echo $1 >>order; }; "
                    "gate() { until [ -e $1 ]; do sleep 0.05; done; }; " +
                        script,
                    more);
}

std::string hook(const std::string& name, bool sidecar = false) {
  return "lifecycle {\n hook = \"" + name + "\"\n sidecar = " + (sidecar ? "true" : "false") + "\n}";
}

// Runs until it is stopped, and takes `seconds` to end.
std::string until_stopped(const std::string& name, const std::string& seconds = "0") {
  return "trap 'sleep " + seconds + "; note " + name + "-stopped; exit' INT TERM; touch " + name +
         "; while :; do sleep 0.05; done";
}

std::string state_of(const Agent& agent, const std::string& alloc, const std::string& task) {
  const auto document = core::json::parse(agent.get("/v1/allocation/" + alloc).body);
  auto value = document.value().root();
  for (const auto& name : {std::string("TaskStates"), task, std::string("State")}) {
    if (value.kind() != core::json::Kind::object || !value.find(name).present) return "";
    value = value.find(name).value;
  }
  return std::string(value.string());
}

}  // namespace

TEST_CASE("hooks run before, beside and after the main tasks, each once, although the agent crashes",
          "[integration][tasks]") {
  DevNode node;
  run_job(node.agent,
          group_job("hooks", "batch",
                    step("init", "gate side; note init; gate go", hook("prestart")) +
                        step("side", until_stopped("side"), hook("prestart", true)) +
                        step("main", "note main; touch main; gate helper; gate end", "leader = true") +
                        step("helper", until_stopped("helper", "0.3")) +
                        step("after", "gate main; note poststart", hook("poststart")) +
                        step("last", "note poststop", hook("poststop"))));
  std::string alloc;
  REQUIRE(await([&] { return !(alloc = newest_alloc(node.agent, "hooks")).empty(); }));
  const auto data = node.dir(alloc) + "/alloc/data/";
  const auto order = [&] { return text_of_file(data + "order"); };
  REQUIRE(await([&] { return order() == "init\n" && state_of(node.agent, alloc, "init") == "running"; }));
  for (const auto* task : {"main", "helper", "after", "last"})
    CHECK(state_of(node.agent, alloc, task) == "pending");
  node.crash();
  std::ofstream(data + "go").put('\n');
  REQUIRE(await([&] { return state_of(node.agent, alloc, "after") == "dead"; }));
  CHECK(order() == "init\nmain\npoststart\n");
  node.crash();
  std::ofstream(data + "end").put('\n');
  CHECK(reaches(node.agent, "hooks", "complete"));
  CHECK(order() == "init\nmain\npoststart\nhelper-stopped\nside-stopped\npoststop\n");
}

TEST_CASE("main tasks do not start after a prestart task has failed", "[integration][tasks]") {
  DevNode node;
  run_job(node.agent,
          group_job("hooks", "service",
                    step("init", "note init; exit 4", hook("prestart")) + step("main", "note main") +
                        step("last", "note poststop", hook("poststop"))));
  REQUIRE(reaches(node.agent, "hooks", "failed"));
  const auto alloc = newest_alloc(node.agent, "hooks");
  CHECK(await([&] { return state_of(node.agent, alloc, "last") == "dead"; }));
  CHECK(text_of_file(node.dir(alloc) + "/alloc/data/order") == "init\npoststop\n");
  CHECK_THAT(alloc_status(node.agent, "hooks"), Contains("Exit Code: 4"));
}

TEST_CASE("a stopped job ends its leader, then other main tasks, then sidecars, and runs poststop tasks",
          "[integration][tasks]") {
  DevNode node;
  run_job(node.agent, group_job("hooks", "service",
                                step("main", until_stopped("main", "0.4"), "leader = true") +
                                    step("helper", until_stopped("helper", "0.2")) +
                                    step("side", "gate main; gate helper; " + until_stopped("side"),
                                         hook("poststart", true)) +
                                    step("last", "note poststop", hook("poststop"))));
  REQUIRE(reaches(node.agent, "hooks", "running"));
  const auto data = node.dir(newest_alloc(node.agent, "hooks")) + "/alloc/data/";
  REQUIRE(await([&] { return std::ifstream(data + "side").good(); }));
  REQUIRE(node.agent.remove("/v1/job/hooks").status == 200);
  CHECK(reaches(node.agent, "hooks", "complete"));
  CHECK(text_of_file(data + "order") == "main-stopped\nhelper-stopped\nside-stopped\npoststop\n");
}
