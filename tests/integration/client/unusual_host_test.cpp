// SPDX-License-Identifier: MPL-2.0
// Agents on hosts whose network comes up late, that use IPv6 or names with two addresses, or that lack a
// controller of control groups.
#include <catch2/catch.hpp>

#include <sched.h>
#include <sys/mount.h>

#include <filesystem>
#include <memory>
#include <thread>

#include "net/uv/loop.h"
#include "net/uv/udp.h"
#include "tests/integration/harness/gossip.h"
#include "tests/integration/harness/network.h"

using namespace integration;
using Catch::Contains;

namespace {

// Starts the agent in a mount namespace that `change` has changed. This happens on its own thread, because
// unshare() affects only the calling thread.
bool start_with_mounts(Agent& agent, const std::function<bool()>& change) {
  bool changed = false;
  std::thread([&] {
    changed = ::unshare(CLONE_NEWNS) == 0 &&
              ::mount("none", "/", nullptr, MS_REC | MS_PRIVATE, nullptr) == 0 && change();
    if (changed) agent.start();
  }).join();
  return changed;
}

bool shows(const Agent& agent, const std::string& target, const std::string& text) {
  return await([&] { return agent.get(target).body.find(text) != std::string::npos; });
}

// The API's path of the only node.
std::string node_path(const Agent& agent) {
  const auto nodes = core::json::parse(agent.get("/v1/nodes").body);
  REQUIRE(nodes.ok());
  return "/v1/node/" + std::string(nodes->root().element(0).find("ID").value.string());
}

bool has_ipv6() {
  net::uv::Loop loop;
  return net::uv::UdpSocket::bind(loop, {"::1", 0}, [](core::ByteView, const net::uv::Address&) {}).ok();
}

// Three servers and a client, which listen on `bound` and name each other `named`. They are not started.
struct FourAgents {
  Directory data[4];
  std::vector<std::unique_ptr<Agent>> all;

  FourAgents(const std::string& bound, const std::string& named, const std::string& more) {
    const Ports ports[] = {free_ports(), free_ports(), free_ports(), free_ports()};
    const auto joining = "  bootstrap_expect = 3\n" + retry({serf_of(ports[0], named)});
    const auto client = "bind_addr = \"" + bound + "\"\nclient {\n  enabled = true\n  servers = [\"" + named +
                        ":" + std::to_string(ports[2].rpc) + "\"]\n}\n";
    for (int i = 0; i < 4; ++i)
      all.push_back(std::make_unique<Agent>(
          Agent::Options{.arguments = {},
                         .config = (i < 3 ? alone("s" + std::to_string(i), joining, bound) : client) + more,
                         .data_dir = data[i].path(),
                         .ports = ports[i],
                         .host = bound == "::1" ? "[::1]" : bound}));
  }

  void check_cluster(const std::string& named) const {
    INFO(all[0]->log() << all[1]->log() << all[3]->log());
    for (const auto& agent : all) REQUIRE(shows(*agent, "/v1/status/leader", "\"" + named + ":"));
    CHECK(ready(*all[0]));
    for (std::size_t i = 0; i < 3; ++i)
      CHECK(await([&] { return writes(*all[i], "job-" + std::to_string(i)); }));
  }
};

}  // namespace

TEST_CASE("an agent that starts before its network takes the address when it comes",
          "[integration][network]") {
  Network network(1);
  if (skipped(network.missing())) return;
  Directory data;
  Agent agent({.arguments = {"-server", "-bootstrap-expect=1", "-client", "-bind=0.0.0.0"},
               .config = "",
               .data_dir = data.path(),
               .ports = {}});
  bool on_loopback = false;
  network.on_host(0, [&] {
    run({"ip", "addr", "flush", "dev", "eth0"});
    agent.start();
    on_loopback = ready(agent) && shows(agent, node_path(agent), "\"IP\":\"127.0.0.1\"");
  });
  REQUIRE(on_loopback);
  network.readdress(0);
  const auto ip = network.address(0);
  agent.move(ip);
  const auto node = node_path(agent);
  CHECK(shows(agent, node, "\"unique.network.ip-address\":\"" + ip + "\""));
  CHECK(shows(agent, node, "\"IP\":\"" + ip + "\""));
  CHECK(shows(agent, node, "\"HTTPAddr\":\"" + ip + ":"));
  CHECK(shows(agent, "/v1/status/leader", ip + ":"));
  CHECK(shows(agent, "/v1/agent/members", "\"Addr\":\"" + ip + "\""));
}

TEST_CASE("the banner shows the addresses that are advertised", "[integration][network]") {
  Network network(1);
  if (skipped(network.missing())) return;
  Directory data;
  Agent agent({.arguments = {"-server", "-bootstrap-expect=1", "-bind=0.0.0.0"},
               .config = "advertise { rpc = \"127.0.0.1\" }\n",
               .data_dir = data.path(),
               .ports = {}});
  network.on_host(0, [&] { agent.start(); });
  REQUIRE(agent.says("Nomad agent started!"));
  const auto row = [&](const std::string& http, const std::string& rpc, const std::string& serf) {
    const auto& ports = agent.ports();
    return "HTTP: " + http + ":" + std::to_string(ports.http) + "; RPC: " + rpc + ":" +
           std::to_string(ports.rpc) + "; Serf: " + serf + ":" + std::to_string(ports.serf) + "\n";
  };
  CHECK_THAT(agent.log(),
             Contains("Advertise Addrs: " + row(network.address(0), "127.0.0.1", network.address(0))));
  CHECK_THAT(agent.log(), Contains("Bind Addrs: " + row("0.0.0.0", "0.0.0.0", "0.0.0.0")));
}

TEST_CASE("three servers and a client form a cluster over IPv6", "[integration][network]") {
  if (skipped(has_ipv6() ? "" : "no IPv6")) return;
  FourAgents agents("::1", "[::1]", "");
  for (auto& agent : agents.all) agent->start();
  agents.check_cluster("[::1]");
}

TEST_CASE("servers that advertise a name with two addresses form a cluster on either",
          "[integration][network]") {
  if (skipped(has_ipv6() ? "" : "no IPv6")) return;
  Directory etc;
  const auto hosts = etc.file("hosts", "::1 localhost\n127.0.0.1 localhost\n");
  const auto own = std::filesystem::weakly_canonical("/etc/hosts").string();
  const std::string bound = GENERATE("127.0.0.1", "::1");
  CAPTURE(bound);
  FourAgents agents(
      bound, "localhost",
      "advertise {\n  http = \"localhost\"\n  rpc = \"localhost\"\n  serf = \"localhost\"\n}\n");
  for (auto& agent : agents.all) {
    const bool started = start_with_mounts(
        *agent, [&] { return ::mount(hosts.c_str(), own.c_str(), nullptr, MS_BIND, nullptr) == 0; });
    if (skipped(started ? "" : "no mounts of its own can be made")) return;
  }
  agents.check_cluster("localhost");
}

TEST_CASE("without a cpu or memory controller exec says why it is unhealthy and raw_exec runs tasks",
          "[integration][tasks]") {
  const std::string controller = GENERATE("cpu", "memory");
  Directory data;
  Agent agent({.arguments = {"-dev"}, .config = "", .data_dir = data.path(), .ports = {}});
  const auto mount = "/sys/fs/cgroup/" + controller;
  if (skipped(start_with_mounts(agent, [&] { return ::umount2(mount.c_str(), MNT_DETACH) == 0; })
                  ? ""
                  : "no controller of cgroups v1 can be unmounted"))
    return;
  REQUIRE(ready(agent));
  CHECK_THAT(agent.get(node_path(agent)).body,
             Contains("Tasks cannot be limited: the " + controller + " cgroup controller is not available"));
  REQUIRE(agent.put("/v1/jobs", api_job("plain", "exit 0")).status == 200);
  CHECK(await([&] { return client_status(agent, "plain") == "complete"; }));
}
