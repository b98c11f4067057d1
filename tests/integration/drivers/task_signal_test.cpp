// SPDX-License-Identifier: MPL-2.0
// Signals that a task's process cannot handle itself.
#include <catch2/catch.hpp>

#include <unistd.h>

#include <fstream>

#include "tests/integration/harness/jobs.h"

using namespace integration;

namespace {

bool is_stopped(pid_t pid) {
  std::string stat;
  std::getline(std::ifstream("/proc/" + std::to_string(pid) + "/stat"), stat);
  return stat.find(") T ") != stat.npos;
}

}  // namespace

TEST_CASE("SIGSTOP pauses a task and SIGCONT resumes it", "[integration][tasks]") {
  const std::string driver = GENERATE("exec", "raw_exec");
  CAPTURE(driver);
  if (skipped(driver == "raw_exec" || ::geteuid() == 0 ? "" : "root")) return;
  Directory data;
  Agent agent({.arguments = {"-dev"}, .config = "", .data_dir = data.path(), .ports = {}});
  agent.start();
  REQUIRE(ready(agent));
  const auto id = "paused-" + std::to_string(::getpid());
  auto job = api_job(id, "trap exit INT TERM; sleep 1000 & wait");
  job.replace(job.find("raw_exec"), std::string_view("raw_exec").size(), driver);
  REQUIRE(agent.put("/v1/jobs", job).status == 200);
  pid_t pid = 0;
  REQUIRE(
      await([&] { return client_status(agent, id) == "running" && (pid = task_pid(id + "-marker")) != 0; }));
  const auto alloc = newest_alloc(agent, id);
  REQUIRE_FALSE(is_stopped(pid));
  REQUIRE(agent.cli({"alloc", "signal", "-s", "SIGSTOP", alloc}).code == 0);
  CHECK(await([&] { return is_stopped(pid); }));
  REQUIRE(agent.cli({"alloc", "signal", "-s", "SIGCONT", alloc}).code == 0);
  CHECK(await([&] { return !is_stopped(pid); }));
  CHECK(client_status(agent, id) == "running");
  CHECK(task_pid(id + "-marker") == pid);
}
