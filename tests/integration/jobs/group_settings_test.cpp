// SPDX-License-Identifier: MPL-2.0
// Settings of a group on real nodes: names and addresses in its network, time limits, a version constraint.
#include <catch2/catch.hpp>

#include <csignal>
#include <filesystem>

#include "tests/integration/harness/back_end.h"
#include "tests/integration/harness/jobs.h"
#include "tests/integration/harness/network.h"
#include "tests/integration/harness/secluded.h"
#include "tests/integration/harness/work.h"

using namespace integration;
using namespace std::chrono_literals;
using Catch::Contains;

namespace {

// A server with a client, on the first host of the network.
struct HostedNode {
  // `client`: HCL for its client block.
  HostedNode(const Network& network, const std::string& client, const std::string& docker = "")
      : agent({.arguments = {"-server", "-bootstrap-expect=1", "-client", "-bind=" + network.address(0),
                             "-network-interface=eth0"},
               .config = sealed_config(docker) +
                         "client {\noptions = { \"driver.raw_exec.enable\" = \"true\" }\n" + client + "\n}\n",
               .data_dir = data.path(),
               .ports = {},
               .host = network.address(0)}) {
    network.on_host(0, [&] { agent.start(); });
    REQUIRE(ready(agent));
  }

  Directory data;
  Agent agent;
};

// Runs a batch job to its end, and returns its allocation.
std::string completed(const Agent& agent, const std::string& job, const std::string& group) {
  run_job(agent, group_job(job, "batch", group));
  const bool complete = reaches(agent, job, "complete");
  INFO(alloc_status(agent, job));
  REQUIRE(complete);
  return newest_alloc(agent, job);
}

// What `job run` says of a job that no node can take.
std::string why_unplaced(const Agent& agent, const std::string& group) {
  const auto ran = agent.cli({"job", "run", "-"}, group_job("unplaced", "batch", group));
  CHECK(ran.code == 2);
  return ran.out + ran.err;
}

std::string waiting_task(const std::string& marker) {
  return shell_task("t", "raw_exec", "while :; do sleep 1; done # " + marker);
}

}  // namespace

TEST_CASE("isolated tasks and containers get the hostname and dns of their group's network",
          "[integration][network][docker]") {
  ON_BOTH_BACK_ENDS(on);
  const Network network(1);
  if (skipped(network.missing())) return;
  if (skipped(std::filesystem::exists("/usr/sbin/nft") ? "" : "nft (nftables)")) return;
  std::unique_ptr<OtherProcess> mirror;
  network.on_host(0, [&] { mirror = on.mirror_here(); });
  const HostedNode node(network, "", on.config());
  if (skipped(isolation_missing(node.agent))) return;
  const auto script = "echo name $(cat /proc/sys/kernel/hostname); cat /etc/resolv.conf /etc/hosts";
  const auto alloc = completed(node.agent, "named", R"(
    network {
      mode     = "bridge"
      hostname = "web-${NOMAD_ALLOC_INDEX}"
      dns {
        servers  = ["192.0.2.53"]
        searches = ["shop.example"]
        options  = ["ndots:3"]
      }
    }
    )" + shell_task("exec", "exec", script) + shell_task("docker", "docker", script));
  for (const auto* task : {"exec", "docker"}) {
    CAPTURE(task);
    const auto seen = node.agent.cli({"alloc", "logs", alloc, task}).out;
    for (const auto* line :
         {"name web-0\n", "nameserver 192.0.2.53\n", "search shop.example\n", "options ndots:3\n"})
      CHECK_THAT(seen, Contains(line));
    CHECK_THAT(seen.substr(seen.find('\n') + 1), Contains("web-0\n"));  // in /etc/hosts
  }
  CHECK(await([&] { return on.containers(node.agent, node.data) == 0; }, 60s));
  CHECK(await([&] { return !std::filesystem::exists("/var/run/netns/" + alloc); }, 60s));
}

TEST_CASE("a port is on the address of the host network that it names", "[integration][network]") {
  const Network network(1);
  if (skipped(network.missing())) return;
  network.on_host(0, [] { REQUIRE(run({"ip", "addr", "add", "198.51.100.7/32", "dev", "eth0"}).code == 0); });
  const HostedNode node(network, R"(
    host_network "public" { cidr = "198.51.100.0/24" }
    host_network "inner" { interface = "lo" })");
  const auto task = shell_task("t", "raw_exec", "echo $NOMAD_ADDR_shop $NOMAD_ADDR_admin $NOMAD_IP_plain");
  // The same number is free in each network.
  const auto alloc = completed(node.agent, "three", R"(
    network {
      port "shop" {
        static       = 8099
        host_network = "public"
      }
      port "admin" {
        static       = 8099
        host_network = "inner"
      }
      port "plain" {}
    }
    )" + task);
  CHECK(node.agent.cli({"alloc", "logs", alloc}).out ==
        "198.51.100.7:8099 127.0.0.1:8099 " + network.address(0) + "\n");
  CHECK_THAT(why_unplaced(node.agent, "network {\nport \"shop\" { host_network = \"absent\" }\n}\n" + task),
             Contains("host network \"absent\""));
}

TEST_CASE("a batch allocation fails when it exceeds max_run_duration, and its poststop task does not run",
          "[integration][lifecycle]") {
  const DevNode node;
  const auto marker = "overdue-" + std::to_string(node.agent.ports().http);
  const auto trace = node.data.path() + "/trace";
  const auto after =
      shell_task("after", "raw_exec", "echo $NOMAD_JOB_ID >>" + trace, "lifecycle { hook = \"poststop\" }");
  run_job(node.agent,
          group_job("overdue", "batch", "max_run_duration = \"2s\"\n" + waiting_task(marker) + after));
  completed(node.agent, "punctual",
            "max_run_duration = \"1h\"\n" + shell_task("t", "raw_exec", "true") + after);
  REQUIRE(reaches(node.agent, "overdue", "failed"));
  CHECK_THAT(alloc_status(node.agent, "overdue"), Contains("allocation exceeded max_run_duration"));
  const auto over = [&] {
    const auto list = node.agent.get("/v1/job/overdue/allocations").body;
    return list.find(R"("State":"dead")") != list.rfind(R"("State":"dead")");  // both tasks
  };
  CHECK(await(over, 60s));
  CHECK(task_pid(marker) == 0);
  CHECK(text_of_file(trace) == "punctual\n");
}

TEST_CASE("a node without servers stops only the groups with stop_on_client_after, which run again later",
          "[integration][lifecycle]") {
  const Directory server_data, client_data;
  Agent server({.arguments = {"-server", "-bootstrap-expect=1", "-bind=127.0.0.1"},
                .config = "server {\nmin_heartbeat_ttl = \"1s\"\nheartbeat_grace = \"5m\"\n}\n",
                .data_dir = server_data.path(),
                .ports = {}});
  Agent client({.arguments = {"-client", "-bind=127.0.0.1", "-network-interface=lo",
                              "-servers=127.0.0.1:" + std::to_string(server.ports().rpc)},
                .config = only_raw_exec() + "plugin \"raw_exec\" {\nconfig { enabled = true }\n}\n",
                .data_dir = client_data.path(),
                .ports = {}});
  server.start();
  client.start();
  REQUIRE(ready(server));
  const auto number = std::to_string(client.ports().http);
  const auto careful = "careful-" + number, steady = "steady-" + number;
  run_job(server, group_job("steady", "service", waiting_task(steady)));
  run_job(server, group_job("careful", "service",
                            "disconnect { stop_on_client_after = \"5s\" }\n" + waiting_task(careful)));
  REQUIRE(reaches(server, "steady", "running"));
  REQUIRE(reaches(server, "careful", "running"));
  REQUIRE(await([&] { return task_pid(careful) != 0 && task_pid(steady) != 0; }, 60s));
  const auto stays = task_pid(steady);

  server.signal(SIGKILL);
  server.wait();
  CHECK(await([&] { return task_pid(careful) == 0; }, 60s));
  CHECK(task_pid(steady) == stays);

  server.start();
  CHECK(await([&] { return task_pid(careful) != 0; }, 90s));
  CHECK(task_pid(steady) == stays);
}

TEST_CASE("a constraint on the version of Nomad is compared with what the version command prints",
          "[integration][scheduling]") {
  const DevNode node;
  const auto printed = run(nomad({"version"})).out;
  REQUIRE_THAT(printed, Catch::StartsWith("Nomad v"));
  const auto version = printed.substr(7, printed.find('\n') - 7);
  const auto needing = [](const std::string& operation, const std::string& value) {
    return "constraint {\nattribute = \"${attr.nomad.version}\"\noperator = \"" + operation +
           "\"\nvalue = \"" + value + "\"\n}\n";
  };
  const auto task = shell_task("t", "raw_exec", "true");
  completed(node.agent, "fits",
            needing("version", ">= 1.4") + needing("semver", ">= 1.9.0") + needing("=", version) + task);
  CHECK_THAT(why_unplaced(node.agent, needing("version", "> " + version) + task),
             Contains("${attr.nomad.version} version > " + version));
}
