// SPDX-License-Identifier: MPL-2.0
// Clients and servers stay with their cluster when addresses change: another cluster listens at the old
// address of a client's server, and servers return at another address.
#include <catch2/catch.hpp>

#include <csignal>
#include <filesystem>
#include <memory>

#include "tests/integration/harness/hosted.h"
#include "tests/integration/harness/jobs.h"
#include "tests/integration/harness/servers.h"

using namespace integration;

namespace {

const std::string kLone =
    "server {\n  enabled = true\n  bootstrap_expect = 1\n  min_heartbeat_ttl = \"1s\"\n}\n";

Agent lone(const Directory& data, const Ports& ports) {
  return Agent({.arguments = {}, .config = kLone, .data_dir = data.path(), .ports = ports});
}

std::string client_of(const Ports& server) {
  return "client {\n  enabled = true\n  network_interface = \"lo\"\n  servers = [\"" + rpc_of(server) +
         "\"]\n  options = { \"driver.raw_exec.enable\" = \"true\" }\n}\n";
}

void end(Agent& agent) {
  agent.signal(SIGKILL);
  agent.wait();
}

bool leads(const Agent& server) {
  return await([&] { return server.get("/v1/status/leader").body.find(':') != std::string::npos; });
}

}  // namespace

TEST_CASE("a client does nothing for another cluster that listens where its server was",
          "[integration][client][home]") {
  Directory data[3];
  const auto ports = free_ports();
  auto own = lone(data[0], ports), other = lone(data[1], ports);
  Agent client({.arguments = {}, .config = client_of(ports), .data_dir = data[2].path(), .ports = {}});
  own.start();
  client.start();
  REQUIRE(ready(own));
  REQUIRE(own.put("/v1/jobs", api_job("stays", "sleep 600")).status == 200);
  REQUIRE(await([] { return task_pid("stays-marker") != 0; }));
  const auto task = task_pid("stays-marker");
  end(own);

  other.start();
  REQUIRE(leads(other));
  REQUIRE(other.put("/v1/jobs", api_job("foreign", "sleep 600")).status == 200);
  REQUIRE(await([&] { return client.says("this client belongs to cluster"); }));
  CHECK(other.get("/v1/nodes").body == "[]");
  // The client does not forward API requests to the other cluster either.
  CHECK(client.put("/v1/jobs", api_job("asked", "sleep 600")).status == 500);
  CHECK(other.get("/v1/job/asked").status == 404);
  CHECK(task_pid("foreign-marker") == 0);
  CHECK(task_pid("stays-marker") == task);
  SECTION("it goes back to its own") {
    end(other);
    own.start();
    REQUIRE(ready(own));
    CHECK(task_pid("stays-marker") == task);
    CHECK(own.remove("/v1/job/stays?purge=true").status == 200);
  }
  SECTION("it moves there when an operator removes its cluster's id") {
    REQUIRE(std::filesystem::remove(data[2].path() + "/client/cluster-id"));
    CHECK(ready(other));
    CHECK(await([] { return task_pid("foreign-marker") != 0; }));
    CHECK(other.remove("/v1/job/foreign?purge=true").status == 200);
  }
  CHECK(await([] { return task_pid("stays-marker") == 0 && task_pid("foreign-marker") == 0; }));
}

TEST_CASE("a client leaves its tasks alone until its cluster is restored into new servers",
          "[integration][client][home]") {
  Directory data[4], files;
  const auto ports = free_ports();
  const auto backup = files.path() + "/backup.snap";
  // New nodes may join the empty cluster first, which then keeps its own id.
  const bool newcomer = GENERATE(false, true);
  auto own = lone(data[0], ports);
  Agent client({.arguments = {}, .config = client_of(ports), .data_dir = data[1].path(), .ports = {}});
  own.start();
  client.start();
  REQUIRE(ready(own));
  REQUIRE(own.put("/v1/jobs", api_job("lasts", "sleep 600")).status == 200);
  REQUIRE(await([&] { return client_status(own, "lasts") == "running" && task_pid("lasts-marker") != 0; }));
  const auto task = task_pid("lasts-marker");
  REQUIRE(own.cli({"operator", "snapshot", "save", backup}).code == 0);
  end(own);

  // The client meets the first new server before that has a cluster.
  const std::vector<Ports> listed{ports, free_ports()};
  const auto config =
      server_config(listed, 2, "  min_heartbeat_ttl = \"1s\"\n") + (newcomer ? client_of(ports) : "");
  Agent first({.arguments = {}, .config = config, .data_dir = data[2].path(), .ports = ports});
  Agent second(
      {.arguments = {}, .config = server_config(listed, 2), .data_dir = data[3].path(), .ports = listed[1]});
  first.start();
  REQUIRE(client.says("belongs to no cluster yet"));
  second.start();
  REQUIRE(client.says("a server of another cluster is refused"));
  if (newcomer) REQUIRE(ready(first));
  CHECK(task_pid("lasts-marker") == task);

  REQUIRE(first.cli({"operator", "snapshot", "restore", backup}).code == 0);
  CHECK(await([&] { return client.get("/v1/job/lasts").status == 200; }, std::chrono::seconds(40)));
  CHECK(task_pid("lasts-marker") == task);
  ::kill(task, SIGKILL);
}

TEST_CASE("a client stays with its servers when it is told of some that are none of its own",
          "[integration][client][home]") {
  Directory data[3];
  const auto ports = free_ports(), elsewhere = free_ports();
  auto own = lone(data[0], ports), other = lone(data[1], elsewhere);
  Agent client({.arguments = {}, .config = client_of(ports), .data_dir = data[2].path(), .ports = {}});
  for (auto* agent : {&own, &other, &client}) agent->start();
  REQUIRE(ready(own));
  const auto before = client.get("/v1/agent/servers").body;
  const auto refused = client.cli({"client-config", "-update-servers", std::string(70, 'x')});
  CHECK(refused.code != 0);
  CHECK_THAT(refused.err, Catch::Contains(std::string(70, 'x')));
  CHECK(client.get("/v1/agent/servers").body == before);
  // An address of another cluster, or one where no server listens.
  const auto wrong = GENERATE(true, false) ? rpc_of(elsewhere) : "127.0.0.1:9";
  CHECK(client.cli({"client-config", "-update-servers", wrong}).code == 0);
  REQUIRE(own.put("/v1/jobs", api_job("after", "exit 0")).status == 200);
  CHECK(await([&] { return client_status(own, "after") == "complete"; }));
  CHECK(other.get("/v1/nodes").body == "[]");
}

TEST_CASE("a lone server that comes back at another port says so to clients and commands",
          "[integration][servers][home]") {
  Directory data[2];
  const auto before = free_ports(), now = free_ports();
  {
    auto server = lone(data[0], before);
    server.start();
    REQUIRE(leads(server));
    end(server);
  }
  auto server = lone(data[0], now);
  server.start();
  REQUIRE(leads(server));
  CHECK(await([&] { return server.get("/v1/status/leader").body == "\"" + rpc_of(now) + "\""; }));
  CHECK(server.get("/v1/status/peers").body == "[\"" + rpc_of(now) + "\"]");
  Agent client({.arguments = {}, .config = client_of(now), .data_dir = data[1].path(), .ports = {}});
  client.start();
  REQUIRE(ready(server));
  CHECK(await([&] { return client.get("/v1/agent/servers").body == "[\"" + rpc_of(now) + "\"]"; }));
}

TEST_CASE("servers that all come back at other addresses find a leader again",
          "[integration][servers][home][network]") {
  constexpr int kServers = 3;
  Network network(kServers);
  if (skipped(network.missing())) return;
  const bool listed = GENERATE(false, true);
  HostedServers servers(network, {.listed = listed});
  REQUIRE(servers.voters_become(kServers));
  REQUIRE(servers[0].put("/v1/jobs", api_job("before", "sleep 600")).status == 200);
  for (int i = 0; i < kServers; ++i) servers.kill(i);
  for (int i = 0; i < kServers; ++i) servers.readdress(i);
  for (int i = 0; i < kServers; ++i) servers.start(i);
  REQUIRE(await([&] { return servers.leader() >= 0; }, std::chrono::seconds(40)));
  for (int i = 0; i < kServers; ++i) {
    CHECK(await([&] { return servers.peer(0, servers.rpc(i)).has_value(); }));
    CHECK(servers[i].get("/v1/job/before").status == 200);
  }
  CHECK(servers.voters_become(kServers));
}

TEST_CASE("a server says for how many others it waits", "[integration][servers][home]") {
  Directory data;
  Agent server({.arguments = {},
                .config = "server {\n  enabled = true\n  bootstrap_expect = 3\n}\n",
                .data_dir = data.path(),
                .ports = {}});
  server.start();
  CHECK(await([&] { return server.says("waiting for 2 more servers (bootstrap_expect = 3)"); }));
}
