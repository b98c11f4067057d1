// SPDX-License-Identifier: MPL-2.0
// Mutual TLS between agents: who gets into a cluster, and how a running one is converted.
#include <catch2/catch.hpp>

#include <csignal>

#include "tests/integration/harness/jobs.h"
#include "tests/integration/harness/servers.h"

using namespace integration;

namespace {

const std::string kGossipKey = "  encrypt = \"cg8StVXbQJ0gPvMd9o7yrg==\"\n";

class ClusterAuthority {
 public:
  ClusterAuthority() {
    const auto tls = "'" + nomad({}).front() + "' tls ";
    REQUIRE(run({"sh", "-c",
                 "cd '" + folder_.path() + "' && " + tls + "ca create && " + tls + "cert create -server && " +
                     tls + "cert create -client && " + tls + "cert create -server -region eu"})
                .code == 0);
  }
  // `holder`: "global-server", "global-client" or "eu-server".
  std::string block(const std::string& holder, const std::string& more = "") const {
    const auto base = folder_.path() + "/" + holder + "-nomad";
    return "tls {\n  rpc = true\n  verify_server_hostname = true\n  ca_file = \"" + folder_.path() +
           "/nomad-agent-ca.pem\"\n  cert_file = \"" + base + ".pem\"\n  key_file = \"" + base +
           "-key.pem\"\n" + more + "}\n";
  }

 private:
  Directory folder_;
};

struct Member {
  explicit Member(const std::string& config)
      : agent({.arguments = {}, .config = config, .data_dir = data.path(), .ports = {}}) {
    agent.start();
  }
  Directory data;
  Agent agent;
};

std::string founder(const std::string& more = "") {
  return "name = \"first\"\nserver {\n  enabled = true\n  bootstrap_expect = 1\n  min_heartbeat_ttl = "
         "\"1s\"\n" +
         more + "}\n";
}

std::string joiner(const std::string& name, const Agent& first, const std::string& more = "") {
  return "name = \"" + name +
         "\"\nserver {\n  enabled = true\n  retry_join = [\"127.0.0.1:" + std::to_string(first.ports().serf) +
         "\"]\n  retry_interval = \"1s\"\n" + more + "}\n";
}

std::string worker(const Agent& server) {
  return "client {\n  enabled = true\n  network_interface = \"lo\"\n  servers = [\"" +
         rpc_of(server.ports()) + "\"]\n  options = { \"driver.raw_exec.enable\" = \"true\" }\n}\n";
}

bool in_raft(const Agent& by, const Agent& server) {
  return by.get("/v1/operator/raft/configuration?stale").body.find(rpc_of(server.ports())) !=
         std::string::npos;
}

}  // namespace

TEST_CASE("certificates admit servers, clients and regions, and gossip alone admits nobody",
          "[integration][tls]") {
  const ClusterAuthority authority;
  const auto key = GENERATE(std::string(), kGossipKey);
  Member first(founder(key) + authority.block("global-server"));
  Member second(joiner("second", first.agent, key) + authority.block("global-server"));
  Member abroad("region = \"eu\"\n" + joiner("abroad", first.agent, key + "  bootstrap_expect = 1\n") +
                authority.block("eu-server"));
  Member client(worker(first.agent) + authority.block("global-client"));
  REQUIRE(ready(first.agent));
  CHECK(await([&] { return in_raft(first.agent, second.agent); }));
  CHECK(await([&] { return client.agent.get("/v1/nodes?region=eu").body == "[]"; }));

  Member stranger(joiner("stranger", first.agent, key));
  CHECK(first.agent.says("RPC without TLS is refused"));
  CHECK(
      await([&] { return first.agent.get("/v1/agent/members").body.find("stranger") != std::string::npos; }));
  CHECK_FALSE(in_raft(first.agent, stranger.agent));
  CHECK(stranger.agent.get("/v1/nodes?stale").body.find("\"ID\"") == std::string::npos);
}

TEST_CASE("with certificates, only a server can have another one removed", "[integration][tls]") {
  const ClusterAuthority authority;
  Member first(founder() + authority.block("global-server") +
               "autopilot {\n  cleanup_dead_servers = false\n}\n");
  Member second(joiner("second", first.agent) + authority.block("global-server"));
  Member third(joiner("third", first.agent) + authority.block("global-server"));
  Member stranger(joiner("stranger", first.agent));
  const auto status_of_third = [](const Agent& by) {
    const auto members = by.get("/v1/agent/members").body;
    const auto at = members.find("\"Status\"", members.find("\"third.global\""));
    return at == members.npos ? std::string() : members.substr(at, 20);
  };
  const auto sees = [&](const Agent& by, const std::string& status) {
    return await([&] { return status_of_third(by).find(status) != std::string::npos; },
                 std::chrono::seconds(60));
  };
  REQUIRE(await([&] { return in_raft(first.agent, second.agent) && in_raft(first.agent, third.agent); }));
  // Servers are promoted one by one. While only the first and the third vote, neither can be spared.
  const auto all_vote = [&] {
    const auto answer = first.agent.get("/v1/operator/raft/configuration");
    return answer.status == 200 && answer.body.find("\"Voter\":false") == std::string::npos;
  };
  REQUIRE(await(all_vote, std::chrono::seconds(60)));
  REQUIRE(sees(stranger.agent, "alive"));
  third.agent.signal(SIGKILL);
  third.agent.wait();
  REQUIRE(stranger.agent.put("/v1/agent/force-leave?node=third.global", "").status == 200);
  REQUIRE(sees(first.agent, "left"));
  // A write comes after any change of the configuration that the news has caused.
  REQUIRE(await([&] { return first.agent.put("/v1/var/mark", R"({"Items": {"a": "b"}})").status == 200; }));
  CHECK(in_raft(first.agent, third.agent));
  REQUIRE(first.agent.put("/v1/agent/force-leave?node=third.global", "").status == 200);
  CHECK(await([&] { return !in_raft(first.agent, third.agent); }));
}

TEST_CASE("a running cluster is converted to TLS with SIGHUP", "[integration][tls]") {
  const ClusterAuthority authority;
  Member server(founder());
  Member client(worker(server.agent)), forgotten(worker(server.agent));
  REQUIRE(ready(server.agent, 2));
  const auto reload = [](Agent& agent, const std::string& config) {
    const auto before = agent.said("configuration reloaded");
    agent.configure(config);
    agent.signal(SIGHUP);
    REQUIRE(await([&] { return agent.said("configuration reloaded") > before; }));
  };
  const auto served = [](const Agent& agent) { return agent.get("/v1/nodes").status == 200; };
  reload(server.agent, founder() + authority.block("global-server", "  rpc_upgrade_mode = true\n"));
  reload(client.agent, worker(server.agent) + authority.block("global-client"));
  CHECK(await([&] { return served(client.agent); }));
  CHECK(served(forgotten.agent));
  reload(server.agent, founder() + authority.block("global-server"));
  CHECK(await([&] { return served(client.agent); }));
  CHECK_FALSE(served(forgotten.agent));
  CHECK(forgotten.agent.says("RPC without TLS is refused"));
}
