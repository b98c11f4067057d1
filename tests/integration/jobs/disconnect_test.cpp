// SPDX-License-Identifier: MPL-2.0
// A client that loses its connection for a while, and a job that waits for it (its disconnect block).
#include <signal.h>

#include <catch2/catch.hpp>

#include "tests/integration/harness/cluster.h"
#include "tests/integration/harness/jobs.h"

using namespace integration;
using namespace std::chrono_literals;

namespace {

constexpr const char* kServer =
    "server {\n  enabled = true\n  bootstrap_expect = 1\n  min_heartbeat_ttl = \"1s\"\n  heartbeat_grace = "
    "\"1s\"\n}\n";

std::string client_config(const Agent& server) {
  return "client {\n  enabled = true\n  network_interface = \"lo\"\n  servers = [\"127.0.0.1:" +
         std::to_string(server.ports().rpc) +
         "\"]\n  options = { \"driver.raw_exec.enable\" = \"true\" }\n}\n";
}

constexpr const char* kJob = R"(job "waits" {
  group "g" {
    disconnect {
      lost_after = "1h"
      reconcile  = "keep_original"
    }
    task "t" {
      driver = "raw_exec"
      config {
        command = "/bin/sh"
        args    = ["-c", "while :; do sleep 1; done", "waits-marker"]
      }
      resources { memory = 16 }
    }
  }
}
)";

}  // namespace

TEST_CASE("what runs on a client that is away is unknown, and goes on when the client is back",
          "[integration][lifecycle]") {
  Directory server_data, first_data, second_data;
  Agent server({.arguments = {}, .config = kServer, .data_dir = server_data.path(), .ports = {}});
  Agent first({.arguments = {}, .config = client_config(server), .data_dir = first_data.path(), .ports = {}});
  Agent second(
      {.arguments = {}, .config = client_config(server), .data_dir = second_data.path(), .ports = {}});
  server.start();
  first.start();
  REQUIRE(ready(server, 1));
  const auto submitted = server.cli({"job", "run", "-detach", server_data.file("waits.nomad", kJob)});
  INFO(submitted.out << submitted.err);
  REQUIRE(submitted.code == 0);
  REQUIRE(await([&] { return client_status(server, "waits") == "running"; }));
  const auto original = newest_alloc(server, "waits");
  const auto pid = task_pid("waits-marker");
  second.start();
  REQUIRE(ready(server, 2));
  const auto has = [&](const std::string& target, const std::string& part) {
    return server.get(target).body.find(part) != std::string::npos;
  };

  first.signal(SIGSTOP);
  CHECK(await([&] { return has("/v1/nodes", "\"Status\":\"disconnected\""); }));
  CHECK(await([&] { return has("/v1/allocation/" + original, "\"ClientStatus\":\"unknown\""); }));
  CHECK(await([&] {
    return newest_alloc(server, "waits") != original && client_status(server, "waits") == "running";
  }));
  const auto other = newest_alloc(server, "waits");
  CHECK(server.cli({"job", "status", "waits"}).out.find("Unknown") != std::string::npos);

  first.signal(SIGCONT);
  CHECK(await([&] { return has("/v1/allocation/" + original, "\"ClientStatus\":\"running\""); }));
  CHECK(await([&] { return has("/v1/allocation/" + other, "\"DesiredStatus\":\"stop\""); }));
  CHECK(has("/v1/allocation/" + original, "\"DesiredStatus\":\"run\""));
  CHECK(has("/v1/allocation/" + original, "\"Reconnected\""));
  CHECK(ready(server, 2));
  CHECK(::kill(pid, 0) == 0);
  server.remove("/v1/job/waits?purge=true");
  CHECK(await([] { return task_pid("waits-marker") == 0; }));
}
