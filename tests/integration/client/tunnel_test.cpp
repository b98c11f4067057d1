// SPDX-License-Identifier: MPL-2.0
// Clients whose HTTP ports cannot be reached: three servers with ACLs, and two clients that advertise a port
// where nothing listens, and one where nothing answers.
#include <catch2/catch.hpp>

#include <csignal>
#include <filesystem>

#include "tests/integration/harness/gossip.h"
#include "tests/integration/harness/jobs.h"
#include "tests/integration/harness/other_process.h"
#include "tests/integration/harness/servers.h"
#include "tests/integration/harness/sockets.h"
#include "tests/integration/harness/work.h"

using namespace integration;
using Catch::Contains;

namespace {

constexpr const char* kRoot = "7d1c0a52-64b3-4c5e-8f0d-3a9b1e6c2f47";
constexpr const char* kGuarded = "acl { enabled = true }\n";
constexpr const char* kWebSocket =
    "Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"
    "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n";

// The test itself knows its real port.
struct HiddenClient {
  HiddenClient(const Agent& server, int advertised, const std::string& more = kGuarded)
      : agent({.arguments = {"-client", "-bind=127.0.0.1", "-network-interface=lo",
                             "-servers=" + rpc_of(server.ports())},
               .config = more + "advertise { http = \"127.0.0.1:" + std::to_string(advertised) +
                         "\" }\nclient {\n options = { \"driver.raw_exec.enable\" = \"true\", "
                         "\"driver.allowlist\" = \"raw_exec\" }\n}\n",
               .data_dir = data.path(),
               .ports = {}}) {
    agent.ask_with(kRoot);
    agent.start();
  }
  std::string shared_data(const std::string& alloc) const { return "alloc/" + alloc + "/alloc/data/"; }

  Directory data;
  Agent agent;
};

// The job "box" runs on `mute`, and prints what is written to its file "say".
struct HiddenNodes {
  HiddenNodes() {
    for (int i = 0; i < 3; ++i) servers[i].ask_with(kRoot);
    REQUIRE(servers[0].cli({"acl", "bootstrap", "-"}, kRoot).code == 0);
    REQUIRE(await([&] { return listener.log().starts_with("listening"); }));
    mute.emplace(servers[0], mute_port);
    REQUIRE(ready(servers[0], 1));
    run_job(servers[0],
            group_job("box", "service",
                      "ephemeral_disk {\n sticky = true\n migrate = true\n}\n" +
                          shell_task("t", "raw_exec",
                                     "cd $NOMAD_ALLOC_DIR/data; echo began >>say; exec tail -f say")));
    REQUIRE(reaches(servers[0], "box", "running"));
    alloc = newest_alloc(servers[0], "box");
    closed.emplace(servers[0], free_ports().http);
    REQUIRE(ready(servers[0], 2));
    REQUIRE(await([&] { return servers[0].get(logs() + "&plain=true").body == "began\n"; }));
  }
  std::string logs() const { return "/v1/client/fs/logs/" + alloc + "?task=t&type=stdout"; }
  std::string large_file() const {
    std::string text;
    for (int i = 0; text.size() < 2'000'000; ++i) text += std::to_string(i) + "\n";
    mute->data.file(mute->shared_data(alloc) + "large", text);
    return text;
  }
  // At least two of the servers have no connection to the node.
  std::vector<Agent*> other_agents() { return {&servers[0], &servers[1], &servers[2], &closed->agent}; }

  int mute_port = free_ports().http;
  OtherProcess listener{{"/usr/bin/python3", "-uc",
                         "import signal, socket; port = socket.create_server(('127.0.0.1', " +
                             std::to_string(mute_port) + ")); print('listening'); signal.pause()"}};
  Servers servers{"}\nacl {\n  enabled = true\n"};
  std::optional<HiddenClient> mute, closed;
  std::string alloc;
};

Socket asking(const Agent& agent, const std::string& target, const std::string& token,
              const std::string& headers = "") {
  Socket socket(agent.ports().http);
  socket.send("GET " + target + " HTTP/1.1\r\nHost: 127.0.0.1\r\nX-Nomad-Token: " + token + "\r\n" + headers +
              "\r\n");
  return socket;
}

std::string member_of(const std::string& json, const std::string& name) {
  return std::string(core::json::parse(json).value().root().find(name).value.string());
}

}  // namespace

TEST_CASE(
    "files, logs, commands, usage and data of a node without an open port are reached through any agent",
    "[integration][tasks][tunnel]") {
  HiddenNodes cluster;
  const auto& alloc = cluster.alloc;
  const auto node = node_id_of(cluster.mute->agent);
  const auto large = cluster.large_file();
  for (auto* agent : cluster.other_agents()) {
    CAPTURE(agent->address());
    CHECK((agent->get("/v1/client/fs/cat/" + alloc + "?path=alloc/data/large").body == large));
    CHECK_THAT(agent->get("/v1/client/allocation/" + alloc + "/stats").body, Contains("\"Tasks\":{\"t\""));
    CHECK_THAT(agent->get("/v1/client/stats?node_id=" + node).body, Contains("\"Memory\""));
    const auto echoed = agent->cli({"alloc", "exec", alloc, "sh", "-c", "cat; exit 4"}, large);
    CHECK(echoed.code == 4);
    CHECK((echoed.out == large));
    agent->ask_with("");
    CHECK(agent->get(cluster.logs()).status == 403);
    agent->ask_with(kRoot);
  }
  CHECK(cluster.servers[1].cli({"alloc", "logs", alloc}).out == "began\n");

  REQUIRE(cluster.servers[0].cli({"node", "drain", "-enable", "-yes", "-detach", node}).code == 0);
  std::string moved;
  REQUIRE(await(
      [&] {
        moved = newest_alloc(cluster.servers[0], "box");
        return moved != alloc && client_status(cluster.servers[0], "box") == "running";
      },
      std::chrono::seconds(60)));
  INFO(alloc_status(cluster.servers[0], "box"));
  CHECK((text_of_file(cluster.closed->data.path() + "/" + cluster.closed->shared_data(moved) + "large") ==
         large));
}

TEST_CASE("streams from a node without an open port wait for their reader, and end with their token or node",
          "[integration][tasks][tunnel]") {
  HiddenNodes cluster;
  auto& server = cluster.servers[0];
  const auto& alloc = cluster.alloc;
  auto agents = cluster.other_agents();
  agents.push_back(&cluster.mute->agent);
  const auto memory_kib = [&] {
    long sum = 0;
    for (const auto* agent : agents) sum += resident_kib(agent->pid());
    return sum;
  };
  const auto before = memory_kib();
  // Without flow control, some agent would keep this file in memory.
  std::filesystem::resize_file(cluster.mute->data.file(cluster.mute->shared_data(alloc) + "huge", ""),
                               1'000'000'000);
  const auto stalled =
      asking(cluster.closed->agent, "/v1/client/fs/cat/" + alloc + "?path=alloc/data/huge", kRoot);

  REQUIRE(server
              .cli({"acl", "policy", "apply", "visitor", "-"}, R"(
    agent { policy = "read" }
    namespace "default" { capabilities = ["read-logs", "alloc-exec", "alloc-node-exec"] })")
              .code == 0);
  const auto token = server.put("/v1/acl/token", R"({"Type":"client","Policies":["visitor"]})").body;
  const auto secret = member_of(token, "SecretID");
  const auto following = cluster.logs() + "&plain=true&follow=true";
  REQUIRE(await([&] {
    return asking(cluster.mute->agent, following, secret).read_until("\r\n").starts_with("HTTP/1.1 200");
  }));
  auto log = asking(server, following, secret), lasting = asking(cluster.servers[1], following, kRoot);
  auto monitor =
      asking(server, "/v1/agent/monitor?plain=true&node_id=" + node_id_of(cluster.mute->agent), secret);
  REQUIRE_THAT(monitor.read_until("\r\n"), Catch::StartsWith("HTTP/1.1 200"));
  const auto marker = "visit-" + alloc;
  auto shell =
      asking(server,
             "/v1/client/allocation/" + alloc + "/exec?task=t&command=%5B%22/bin/sh%22,%22-c%22,%22read%20" +
                 "line%20%23" + marker + "%22%5D",
             secret, kWebSocket);
  CHECK_THAT(monitor.read_until("running a command"), Contains("running a command"));
  REQUIRE(await([&] { return task_pid(marker) != 0; }));
  CHECK_THAT(log.read_until("began"), Contains("began"));

  REQUIRE(server.remove("/v1/acl/token/" + member_of(token, "AccessorID")).status == 200);
  const std::string last_chunk = "\r\n0\r\n\r\n";
  CHECK_THAT(log.read_until(last_chunk), Catch::EndsWith(last_chunk));
  CHECK_THAT(monitor.read_until(last_chunk), Catch::EndsWith(last_chunk));
  CHECK_THAT(shell.read_until("Permission denied"), Contains("Permission denied"));
  CHECK(await([&] { return task_pid(marker) == 0; }));
  CHECK(server.cli({"alloc", "exec", alloc, "sh", "-c", "echo more >>$NOMAD_ALLOC_DIR/data/say"}).code == 0);
  CHECK_THAT(lasting.read_until("more"), Contains("more"));

  CHECK(memory_kib() - before < 200'000);
  cluster.mute->agent.signal(SIGKILL);
  cluster.mute->agent.wait();
  CHECK(lasting.closes());
  CHECK_THAT(lasting.received(), !Catch::EndsWith(last_chunk));
}

TEST_CASE("a command reaches a node without an open port through a server of another region",
          "[integration][tasks][tunnel][regions]") {
  Region home("global", 1), abroad("abroad", 1, home.serf());
  REQUIRE(home.formed());
  const HiddenClient client(home[0], free_ports().http, "");
  REQUIRE(ready(home[0]));
  run_job(home[0], group_job("box", "service", shell_task("t", "raw_exec", "exec sleep 1000")));
  REQUIRE(reaches(home[0], "box", "running"));
  REQUIRE(becomes(abroad[0], "global0.global", "alive"));
  const auto alloc = newest_alloc(home[0], "box");
  const auto ran =
      abroad[0].cli({"alloc", "exec", "-region=global", alloc, "sh", "-c", "cat; exit 5"}, "hello\n");
  INFO(ran.err);
  CHECK(ran.out == "hello\n");
  CHECK(ran.code == 5);
  auto refused =
      asking(abroad[0], "/v1/client/allocation/" + alloc + "/exec?region=global&tty=perhaps", "", kWebSocket);
  CHECK_THAT(refused.read_until("as a bool"),
             Catch::StartsWith("HTTP/1.1 500") && Contains("\"tty\" (perhaps)"));
  CHECK_THAT(
      asking(abroad[0], "/v1/event/stream?region=global", "", kWebSocket).read_until("opening a tunnel"),
      Contains("the peer ended the RPC request without opening a tunnel"));
}
