// SPDX-License-Identifier: MPL-2.0
// Groups with their own network namespace, on a node that is itself in a test network.
#include <catch2/catch.hpp>

#include <csignal>

#include "core/base/json.h"
#include "tests/integration/harness/jobs.h"
#include "tests/integration/harness/network.h"

using namespace integration;
using namespace std::chrono_literals;

namespace {

constexpr Ports kPorts{4646, 4647, 4648};

std::string config(const std::string& address) {
  return "bind_addr = \"" + address +
         "\"\nserver {\n  enabled = true\n  bootstrap_expect = 1\n}\nclient {\n  enabled = true\n  "
         "network_interface = "
         "\"eth0\"\n"
         "  options = { \"driver.raw_exec.enable\" = \"true\" }\n}\n";
}

// Two tasks: a web server, which is queried from outside and from the other task.
constexpr const char* kJob = R"(job "web" {
  group "g" {
    network {
      mode = "bridge"
      port "http" {
        static = 8099
        to     = 8080
      }
    }
    task "server" {
      driver = "raw_exec"
      config {
        command = "/bin/sh"
        args    = ["-c", "echo found > index.html; exec busybox httpd -f -p 8080"]
      }
      resources { memory = 16 }
    }
    task "beside" {
      driver = "raw_exec"
      config {
        command = "/bin/sh"
        args    = ["-c", "until busybox wget -qO- http://127.0.0.1:8080/; do sleep 0.1; done; exec sleep 100000"]
      }
      resources { memory = 16 }
    }
  }
}
)";

std::string fetched(const std::string& address) {
  return run({"curl", "-s", "-m", "2", "http://" + address + ":8099/"}).out;
}

std::string alloc_of(const Agent& agent) {
  const auto document = core::json::parse(agent.get("/v1/job/web/allocations").body);
  REQUIRE(document.ok());
  REQUIRE(document->root().size() > 0);
  return std::string(document->root().element(0).find("ID").value.string());
}

}  // namespace

TEST_CASE("a group has a network of its own, which outlives the agent and not the group",
          "[integration][network][tasks]") {
  Network network(1);
  if (skipped(network.missing())) return;
  if (skipped(run({"test", "-x", "/usr/sbin/nft"}).code == 0 ? "" : "nft (nftables)")) return;
  Directory data;
  Agent agent({.arguments = {},
               .config = config(network.address(0)),
               .data_dir = data.path(),
               .ports = kPorts,
               .host = network.address(0)});
  const auto start = [&] { network.on_host(0, [&] { agent.start(); }); };
  start();
  REQUIRE(ready(agent));
  const auto submitted = agent.cli({"job", "run", "-detach", data.file("web.nomad", kJob)});
  INFO(submitted.out << submitted.err);
  REQUIRE(submitted.code == 0);
  INFO(agent.get("/v1/job/web/allocations").body);
  REQUIRE(await([&] { return fetched(network.address(0)) == "found\n"; }));
  const auto alloc = alloc_of(agent);
  CHECK(await([&] { return agent.cli({"alloc", "logs", alloc, "beside"}).out == "found\n"; }));
  CHECK_THAT(agent.cli({"alloc", "status", alloc}).out,
             Catch::Contains("Allocation Addresses (mode = \"bridge\")"));

  agent.signal(SIGKILL);
  agent.wait();
  CHECK(fetched(network.address(0)) == "found\n");
  start();
  REQUIRE(ready(agent));
  REQUIRE(agent.remove("/v1/job/web").status == 200);
  CHECK(await([&] { return run({"test", "-e", "/var/run/netns/" + alloc}).code != 0; }));
  CHECK(await([&] {
    std::string rules;
    network.on_host(0, [&] { rules = run({"nft", "list", "table", "inet", "nomad"}).out; });
    return !rules.empty() && rules.find("dport 8099") == std::string::npos;
  }));
}
