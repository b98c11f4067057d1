// SPDX-License-Identifier: MPL-2.0
// Virtual machines with Debian's QEMU, without hardware virtualization.
#include <catch2/catch.hpp>

#include "tests/integration/harness/jobs.h"
#include "tests/integration/harness/runtimes.h"

using namespace integration;
using namespace std::chrono_literals;

TEST_CASE("a virtual machine runs from its image and is shut down by its button", "[integration][qemu]") {
  if (skipped(without_qemu())) return;
  Directory data;
  Agent agent({.arguments = {"-dev"}, .config = "", .data_dir = data.path(), .ports = {}});
  agent.start();
  REQUIRE(ready(agent));
  const auto ran = agent.cli({"job", "run", "-detach", "-"}, R"(
    job "machine" {
      group "g" {
        network { port "ssh" {} }
        task "t" {
          driver = "qemu"
          )" + local_file("disk.img", waiting_disk()) + R"(
          config {
            image_path        = "local/disk.img"
            graceful_shutdown = true
            args              = ["-snapshot"]
            port_map { ssh = 22 }
          }
          kill_timeout = "20s"
          resources { memory = 64 }
        }
      }
    })");
  INFO(ran.err << ran.out);
  REQUIRE(ran.code == 0);
  const auto log = [&] { return agent.cli({"alloc", "logs", newest_alloc(agent, "machine")}).out; };
  REQUIRE(await([&] { return log().find("ready") != std::string::npos; }, 60s));
  CHECK(agent.cli({"job", "stop", "-detach", "machine"}).code == 0);
  CHECK(await([&] { return client_status(agent, "machine") == "complete"; }, 15s));
  const auto story = agent.cli({"alloc", "status", newest_alloc(agent, "machine")}).out;
  INFO(story);
  CHECK(story.find("Exit Code: 0") != std::string::npos);
}
