// SPDX-License-Identifier: MPL-2.0
// A client learns the addresses of all servers from one of them, and its task keeps running when any server
// is lost. client_network_test.cpp tests several clients, and network failures.
#include <catch2/catch.hpp>

#include <csignal>
#include <memory>

#include "tests/integration/harness/jobs.h"
#include "tests/integration/harness/servers.h"

using namespace integration;

namespace {

// Clients configured with the address of server 0 only.
class Clients {
 public:
  Clients(Servers& servers, int count) {
    for (int i = 0; i < count; ++i) {
      directories_.push_back(std::make_unique<Directory>());
      agents_.push_back(std::make_unique<Agent>(Agent::Options{
          .arguments = {},
          .config = "name = \"c" + std::to_string(i) +
                    "\"\nclient {\n  enabled = true\n  network_interface = \"lo\"\n  servers = [\"" +
                    rpc_of(servers.ports()[0]) +
                    "\"]\n  options = { \"driver.raw_exec.enable\" = \"true\" }\n}\n",
          .data_dir = directories_.back()->path(),
          .ports = {}}));
      agents_.back()->start();
    }
  }
  Agent& operator[](int i) { return *agents_[static_cast<std::size_t>(i)]; }
  int size() const { return static_cast<int>(agents_.size()); }

 private:
  std::vector<std::unique_ptr<Directory>> directories_;
  std::vector<std::unique_ptr<Agent>> agents_;
};

bool knows(const Agent& client, const Ports& server) {
  return client.get("/v1/agent/servers").body.find(rpc_of(server)) != std::string::npos;
}

}  // namespace

TEST_CASE(
    "a client that knows one server is told of the others, and loses them one by one without its task "
    "restarting",
    "[integration][servers]") {
  // Frequent heartbeats, and as much time for a missing one as by default.
  Servers servers("  min_heartbeat_ttl = \"1s\"\n  heartbeat_grace = \"19s\"\n");
  REQUIRE(servers.leader() >= 0);
  Clients clients(servers, 1);
  REQUIRE(ready(servers[0], clients.size()));
  for (const auto& ports : servers.ports()) CHECK(await([&] { return knows(clients[0], ports); }));
  REQUIRE(servers[0].put("/v1/jobs", api_job("stays", "sleep 600")).status == 200);
  REQUIRE(await([] { return task_pid("stays-marker") != 0; }));
  const auto task = task_pid("stays-marker");
  for (int lost = 0; lost < 3; ++lost) {
    CAPTURE(lost);
    servers.kill(lost);
    const int other = (lost + 1) % 3;
    REQUIRE(await([&] { return servers.leader() >= 0; }));
    // Through the remaining servers the client still answers API requests and receives new jobs.
    CHECK(await([&] { return clients[0].get("/v1/nodes").status == 200; }));
    const auto id = "after-" + std::to_string(lost);
    CHECK(await([&] { return clients[0].put("/v1/jobs", api_job(id, "exit 0")).status == 200; }));
    CHECK(await([&] { return client_status(servers[other], id) == "complete"; }));
    CHECK(ready(servers[other], clients.size()));
    servers[lost].start();
    REQUIRE(await([&] { return servers[lost].get("/v1/status/leader").status == 200; }));
  }
  CHECK(task_pid("stays-marker") == task);
  servers[0].remove("/v1/job/stays?purge=true");
  CHECK(await([] { return task_pid("stays-marker") == 0; }));
}

TEST_CASE("clients are told of a server that joins while they are connected", "[integration][client]") {
  Servers servers;
  REQUIRE(servers.leader() >= 0);
  Clients clients(servers, 1);
  REQUIRE(ready(servers[0], 1));
  Directory directory;
  Agent fourth({.arguments = {},
                .config = server_config(servers.ports(), 0),
                .data_dir = directory.path(),
                .ports = {}});
  fourth.start();
  CHECK(await([&] { return knows(clients[0], fourth.ports()); }));
}

TEST_CASE("SIGHUP turns a client to other servers without a restart", "[integration][client]") {
  Directory data[2];
  Agent server({.arguments = {},
                .config = "server {\n  enabled = true\n  bootstrap_expect = 1\n}\n",
                .data_dir = data[0].path(),
                .ports = {}});
  const auto config = [](const Ports& ports) {
    return "client {\n  enabled = true\n  network_interface = \"lo\"\n  servers = [\"" + rpc_of(ports) +
           "\"]\n}\n";
  };
  const auto nobody = free_ports();
  Agent client({.arguments = {}, .config = config(nobody), .data_dir = data[1].path(), .ports = {}});
  server.start();
  client.start();
  REQUIRE(await([&] { return knows(client, nobody); }));
  client.configure(config(server.ports()));
  client.signal(SIGHUP);
  CHECK(ready(server, 1));
  CHECK(knows(client, server.ports()));
  CHECK_FALSE(knows(client, nobody));
  CHECK(client.running());
  CHECK(client.log().find("only a restart applies it") == std::string::npos);
}

TEST_CASE("a client whose server hangs moves to another one, with its watch",
          "[integration][servers][client]") {
  Servers servers("  min_heartbeat_ttl = \"1s\"\n");
  REQUIRE(servers.leader() >= 0);
  Clients clients(servers, 1);
  REQUIRE(ready(servers[0], 1));
  // The server in use is the first of the client's list.
  const auto listed = clients[0].get("/v1/agent/servers").body;
  int used = 0;
  while (used < 2 && listed.find(rpc_of(servers.ports()[static_cast<std::size_t>(used)])) != 2) ++used;
  auto& other = servers[(used + 1) % 3];
  servers[used].signal(SIGSTOP);
  CHECK(await([&] { return other.put("/v1/jobs", api_job("after", "exit 0")).status == 200; }));
  CHECK(await([&] { return client_status(other, "after") == "complete"; }));
  CHECK(clients[0].get("/v1/nodes").status == 200);
  CHECK(ready(other, 1));
  servers[used].signal(SIGCONT);
}
