// SPDX-License-Identifier: MPL-2.0
// Tasks with reserved CPU cores.
#include <unistd.h>

#include <catch2/catch.hpp>

#include <fstream>

#include "tests/integration/harness/cluster.h"
#include "tests/integration/harness/jobs.h"

using namespace integration;

namespace {

constexpr const char* kPinned = R"(job "pinned" {
  group "g" {
    task "t" {
      driver = "raw_exec"
      config {
        command = "/bin/sh"
        args    = ["-c", "echo \"$NOMAD_CPU_CORES\"; while :; do sleep 1; done", "pinned-marker"]
      }
      resources {
        cores  = 1
        memory = 16
      }
    }
  }
}
)";

// The cores that the process may use, like "0-1".
std::string cores_of(pid_t pid) {
  std::ifstream file("/proc/" + std::to_string(pid) + "/status");
  for (std::string line; std::getline(file, line);)
    if (line.starts_with("Cpus_allowed_list:")) return line.substr(line.find_last_of("\t ") + 1);
  return "";
}

}  // namespace

TEST_CASE("a core that a task has for itself is left by all others until it ends", "[integration][tasks]") {
  if (skipped(::geteuid() == 0 ? "" : "root")) return;
  Directory data;
  Agent agent({.arguments = {"-dev"}, .config = "", .data_dir = data.path(), .ports = {}});
  agent.start();
  REQUIRE(ready(agent));
  const auto node = agent.get("/v1/nodes?resources=true").body;
  if (skipped(node.find("\"ReservableCpuCores\":[0,1") != std::string::npos
                  ? ""
                  : "a cpuset controller that this container may use, and two cores"))
    return;
  REQUIRE(agent.put("/v1/jobs", api_job("plain", "while :; do sleep 1; done")).status == 200);
  REQUIRE(await([&] { return client_status(agent, "plain") == "running"; }));
  const auto plain = task_pid("plain-marker");
  const auto all = cores_of(plain);

  const auto submitted = agent.cli({"job", "run", "-detach", data.file("pinned.nomad", kPinned)});
  INFO(submitted.out << submitted.err);
  REQUIRE(submitted.code == 0);
  REQUIRE(await([&] { return client_status(agent, "pinned") == "running"; }));
  const auto pinned = task_pid("pinned-marker");
  const auto own = cores_of(pinned);
  CHECK(own == "0");
  CHECK(await([&] { return agent.cli({"alloc", "logs", newest_alloc(agent, "pinned")}).out == own + "\n"; }));
  CHECK(await([&] { return cores_of(plain) != all; }));
  CHECK(cores_of(plain).find(own) == std::string::npos);
  CHECK(agent.cli({"alloc", "status", newest_alloc(agent, "pinned")}).out.find("Reserved Cores = 0") !=
        std::string::npos);
  agent.remove("/v1/job/pinned?purge=true");
  CHECK(await([&] { return cores_of(plain) == all; }));
  agent.remove("/v1/job/plain?purge=true");
  CHECK(await([] { return task_pid("plain-marker") == 0; }));
}
