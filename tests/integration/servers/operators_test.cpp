// SPDX-License-Identifier: MPL-2.0
// What operators and their tools ask of agents: autopilot, hosts, compressed answers, one-time tokens.
#include <catch2/catch.hpp>

#include <csignal>
#include <filesystem>

#include "core/base/fields.h"
#include "core/base/json.h"
#include "tests/integration/harness/jobs.h"
#include "tests/integration/harness/servers.h"
#include "tests/integration/harness/sockets.h"

using namespace integration;

namespace {

constexpr const char* kAutopilot = "/v1/operator/autopilot/configuration";
constexpr const char* kFirstSecret = "2b778dd9-f5f1-6f29-b4b4-9a5fa948757a";

bool has(const std::string& text, const std::string& part) { return text.find(part) != std::string::npos; }

std::string member(const std::string& json, const std::string& name) {
  const auto document = core::json::parse(json);
  INFO(json);
  REQUIRE(document.ok());
  return std::string(document->root().find(name).value.text());
}

struct Single {
  explicit Single(std::string config = "")
      : agent({.arguments = {"-dev"}, .config = std::move(config), .data_dir = data.path(), .ports = {}}) {
    agent.start();
    REQUIRE(await([&] { return agent.get("/v1/status/leader").body.size() > 4; }));
  }
  Directory data;
  Agent agent;
};

}  // namespace

TEST_CASE("autopilot's settings hold for all servers, and only who knows them changes them",
          "[integration][operators]") {
  Servers servers;
  const int leader = servers.leader();
  REQUIRE(leader >= 0);
  Agent& follower = servers[(leader + 1) % 3];
  const auto before = follower.get(kAutopilot).body;
  CHECK(member(before, "LastContactThreshold") == "\"200ms\"");
  CHECK(member(before, "ModifyIndex") == "0");

  CHECK(follower.put(std::string(kAutopilot) + "?cas=7", R"({"MinQuorum":2})").body == "false");
  CHECK(follower.put(std::string(kAutopilot) + "?cas=0", R"({"MinQuorum":2,"LastContactThreshold":"1s"})")
            .body == "true");
  CHECK(follower.put(std::string(kAutopilot) + "?cas=0", R"({"MinQuorum":1})").body == "false");
  const auto after = servers[leader].get(kAutopilot).body;
  CHECK(member(after, "MinQuorum") == "2");
  CHECK(member(after, "LastContactThreshold") == "\"1s\"");
  CHECK(follower.put(kAutopilot, R"({"MinQuorums":2})").status == 400);
  CHECK(has(follower.put(kAutopilot, R"({"EnableRedundancyZones":true})").body, "EnableRedundancyZones"));

  CHECK(follower.cli({"operator", "autopilot", "set-config", "-cleanup-dead-servers=false"}).out ==
        "Configuration updated!\n");
  const auto shown = follower.cli({"operator", "autopilot", "get-config"}).out;
  CHECK(has(shown, "CleanupDeadServers = false\n"));
  CHECK(has(shown, "MinQuorum = 2\n"));
  // Neither ACLs nor enable_debug are on here.
  CHECK(follower.get("/v1/agent/host").status == 403);
}

TEST_CASE("the servers' health tells how many may fail, and that one did", "[integration][operators]") {
  Servers servers;
  const int leader = servers.leader();
  REQUIRE(leader >= 0);
  Agent& follower = servers[(leader + 1) % 3];
  const auto health = [&] { return follower.get("/v1/operator/autopilot/health"); };
  REQUIRE(await([&] { return health().status == 200; }));
  CHECK(member(health().body, "FailureTolerance") == "1");
  CHECK(has(follower.cli({"operator", "autopilot", "health"}).out, "Healthy          = true"));
  CHECK(await([&] { return follower.get("/v1/operator/autopilot/health?stale=true").status == 200; }));
  servers.kill((leader + 2) % 3);
  REQUIRE(await([&] { return health().status == 429; }));
  CHECK(member(health().body, "FailureTolerance") == "0");
  CHECK(has(follower.cli({"operator", "autopilot", "health"}).out, "Healthy          = false"));
}

TEST_CASE("what operators ask of the leader waits for an election", "[integration][operators]") {
  Servers servers;
  const int leader = servers.leader();
  REQUIRE(leader >= 0);
  Agent& follower = servers[(leader + 1) % 3];
  REQUIRE(await([&] { return follower.get("/v1/operator/autopilot/health").status == 200; }));
  const auto transfer = [&](int to) {
    const auto address = rpc_of(servers.ports()[static_cast<std::size_t>(to % 3)]);
    return follower.put("/v1/operator/raft/transfer-leadership?address=" + address, "");
  };
  // A server is known as the leader a moment before it has applied the log and can answer.
  for (int round = 1; round <= 30; ++round) {
    for (const auto& answer : {transfer(leader + round), follower.get(kAutopilot)}) {
      INFO(answer.body);
      REQUIRE(answer.status == 200);
    }
  }

  const int lost = (leader + 2) % 3;
  REQUIRE(transfer(lost).status == 200);
  REQUIRE(follower.get(kAutopilot).status == 200);
  servers.kill(lost);
  const auto answer = transfer(leader + 1);
  INFO(answer.body);
  CHECK(answer.status == 200);
}

TEST_CASE("an agent compresses long answers for who asks, and only those", "[integration][operators]") {
  Single one;
  const auto ask = [&](const std::string& path, const std::string& encoding) {
    return one.agent.cli({"operator", "api", "-verbose", "-H", "Accept-Encoding: " + encoding, path});
  };
  const auto compressed = ask("/v1/agent/self", "gzip");
  CHECK(has(compressed.err, "Content-Encoding: gzip"));
  CHECK(compressed.out.starts_with("\x1f\x8b"));
  CHECK_FALSE(has(ask("/v1/agent/self", "identity").err, "Content-Encoding"));
  CHECK_FALSE(has(ask("/v1/status/leader", "gzip").err, "Content-Encoding"));
}

TEST_CASE("an agent tells about its host and schedulers, without secrets", "[integration][operators]") {
  ::setenv("NOMAD_TEST_SECRET", "hush-hush", 1);
  Single one;
  const auto host = one.agent.get("/v1/agent/host");
  CHECK(host.status == 200);
  CHECK(has(host.body, R"("NOMAD_TEST_SECRET":"<redacted>")"));
  CHECK_FALSE(has(host.body, "hush-hush"));
  CHECK(has(host.body, R"("name":"lo")"));
  CHECK(one.agent.get("/v1/agent/host?node_id=another").status == 404);
  CHECK(has(one.agent.get("/v1/agent/schedulers").body, R"("status":"Started")"));
  const auto config = one.agent.get("/v1/agent/schedulers/config").body;
  CHECK(one.agent.put("/v1/agent/schedulers/config", config).status == 200);
  CHECK(one.agent.put("/v1/agent/schedulers/config", R"({"num_schedulers":777})").status == 400);
  CHECK(one.agent.put("/v1/agent/schedulers/config", R"({"enabled_schedulers":["other"]})").status == 400);
  CHECK(one.agent.get("/v1/agent/schedulers/config").body == config);
  const auto changed = one.agent.put("/v1/agent/schedulers/config", R"({"num_schedulers":7})");
  CHECK(member(changed.body, "num_schedulers") == "7");
  CHECK(core::json::parse(member(one.agent.get("/v1/agent/schedulers").body, "schedulers"))->root().size() ==
        7);
}

TEST_CASE("a new cluster has a public key for who asks, and the log tells of the request",
          "[integration][operators]") {
  Single one;
  const auto keys = one.agent.get("/.well-known/jwks.json").body;
  CHECK(core::json::parse(member(keys, "keys"))->root().size() == 1);
  CHECK(one.agent.get("/.well-known/jwks.json").body == keys);
  one.agent.get(std::string("/v1/acl/token/") + kFirstSecret);
  CHECK(one.agent.says("method=GET path=/.well-known/jwks.json"));
  CHECK(one.agent.says("path=/v1/acl/token/"));
  CHECK_FALSE(has(one.agent.log(), kFirstSecret));
}

TEST_CASE("who waits for a change of the root keys hears of a removal", "[integration][operators]") {
  Single one;
  const std::string keyring = "/v1/operator/keyring/";
  const auto old = core::from_json<std::string>(
      member(member(one.agent.put(keyring + "rotate", "").body, "Key"), "KeyID"));
  REQUIRE(one.agent.put(keyring + "rotate", "").status == 200);
  const auto before = one.agent.get(keyring + "keys").index;
  REQUIRE(one.agent.remove(keyring + "key/" + old.value() + "?force=true").status == 200);
  CHECK(one.agent.get(keyring + "keys").index > before);
}

TEST_CASE("an agent that stops ends its event streams in good order", "[integration][operators]") {
  Single one;
  Socket listener(one.agent.ports().http);
  REQUIRE(listener.send("GET /v1/event/stream?topic=NodePool HTTP/1.1\r\nHost: localhost\r\n\r\n"));
  REQUIRE(has(listener.read_until("\r\n\r\n"), "200 OK"));
  one.agent.signal(SIGTERM);
  REQUIRE(listener.closes());
  CHECK(listener.received().ends_with("\r\n0\r\n\r\n"));
}

TEST_CASE("a one-time token gives the token it stands for, once", "[integration][operators]") {
  Single one("acl {\n  enabled = true\n}\n");
  REQUIRE(one.agent.cli({"acl", "bootstrap", "-"}, kFirstSecret).code == 0);
  CHECK(one.agent.put("/v1/acl/token/onetime", "").status == 403);
  one.agent.ask_with(kFirstSecret);
  const auto made = one.agent.put("/v1/acl/token/onetime", "");
  REQUIRE(made.status == 200);
  const auto secret = member(member(made.body, "OneTimeToken"), "OneTimeSecretID");
  const auto plain = secret.substr(1, secret.size() - 2);
  one.agent.ask_with(plain);
  CHECK(one.agent.get("/v1/acl/token/self").status == 403);  // it is not a token itself
  one.agent.ask_with("");
  const auto exchange = [&] {
    return one.agent.put("/v1/acl/token/onetime/exchange", "{\"OneTimeSecretID\":" + secret + "}");
  };
  const auto token = exchange();
  CHECK(token.status == 200);
  CHECK(member(member(token.body, "Token"), "SecretID") == "\"" + std::string(kFirstSecret) + "\"");
  CHECK(exchange().status == 403);
  CHECK(one.agent.put("/v1/acl/token/onetime/exchange", R"({"OneTimeSecretID":"x"})").status == 403);
}

TEST_CASE("an archive for finding faults has the agent's log and the cluster's state",
          "[integration][operators]") {
  Single one;
  Directory out;
  const auto made =
      one.agent.cli({"operator", "debug", "-duration=2s", "-interval=1s", "-output=" + out.path()});
  INFO(made.out + made.err);
  REQUIRE(made.code == 0);
  std::string archive;
  for (const auto& file : std::filesystem::directory_iterator(out.path())) archive = file.path();
  CHECK(has(made.out, "Created debug archive: " + archive));
  const auto listed = run({"tar", "tzf", archive});
  CHECK(listed.code == 0);
  for (const auto* name : {"/agent/agent-self.json\n", "/agent/members.json\n", "/interval/0000/jobs.json\n",
                           "/interval/0001/metrics.json\n", "/monitor.log\n"}) {
    INFO(name);
    CHECK(has(listed.out, name));
  }
  const auto jobs = run({"tar", "xzOf", archive, "--wildcards", "*/interval/0000/jobs.json"});
  CHECK(jobs.out == "[]");
}

TEST_CASE("a stopped job is started again, and what became of it is listed", "[integration][operators]") {
  Single one;
  const auto& agent = one.agent;
  REQUIRE(ready(agent));
  const auto api = [&](const std::string& target) { return agent.get(target).body; };
  REQUIRE(agent
              .put("/v1/jobs",
                   R"({"Job":{"ID":"again","Name":"again","Type":"service","Datacenters":["dc1"],)"
                   R"("Meta":{"team":"core"},"TaskGroups":[{"Name":"g","Count":1,"Tasks":[{"Name":"t",)"
                   R"("Driver":"raw_exec","Config":{"command":"sleep","args":["600"]}}]}]}})")
              .status == 200);
  REQUIRE(await([&] { return client_status(agent, "again") == "running"; }));
  CHECK(agent.cli({"job", "start", "again"}).err == "Job \"again\" has not been stopped\n");
  REQUIRE(agent.cli({"job", "stop", "again"}).code == 0);
  const auto started = agent.cli({"job", "start", "again"});
  INFO(started.out + started.err);
  CHECK(started.code == 0);
  REQUIRE(await([&] { return client_status(agent, "again") == "running"; }));
  CHECK(has(agent.cli({"job", "allocs", "again"}).out, "running"));
  const auto restarted = agent.cli({"job", "restart", "again"});
  INFO(restarted.out + restarted.err);
  CHECK(restarted.code == 0);
  CHECK(has(restarted.out, "Restarting 1 allocation\n"));
  CHECK(has(api("/v1/allocation/" + newest_alloc(agent, "again")), "\"Restarts\":1"));
  CHECK(agent.cli({"job", "restart", "-batch-size=0", "again"}).code == 1);
  const auto before = newest_alloc(agent, "again");
  CHECK(agent.cli({"job", "restart", "-reschedule", "-no-shutdown-delay", "again"}).code == 0);
  CHECK(newest_alloc(agent, "again") != before);
  CHECK(has(agent.cli({"eval", "list", "-job=again"}).out, "job-register"));
  CHECK(agent.cli({"eval", "list", "-job=none"}).out == "No evals found\n");
  CHECK(agent.cli({"scaling", "policy", "list"}).out == "No policies found\n");
  CHECK(has(api("/v1/jobs?meta=true"), R"("Meta":{"team":"core"})"));
  CHECK_FALSE(has(api("/v1/jobs"), R"("Meta")"));
  const auto evals = core::json::parse(api("/v1/evaluations?job=again"));
  REQUIRE(evals.ok());
  CHECK(member(api("/v1/evaluations/count?job=again"), "Count") == std::to_string(evals->root().size()));
  const auto id = evals->root().element(0).find("ID").value.string();
  const auto whole = api("/v1/evaluation/" + std::string(id) + "?related=true");
  CHECK(member(whole, "RelatedEvals") == "[]");
  CHECK(member(whole, "JobID") == "\"again\"");
}

TEST_CASE("the reasons for scaling and draining are kept, and waiting evaluations can be deleted",
          "[integration][operators]") {
  Single one;
  const auto& agent = one.agent;
  REQUIRE(ready(agent));
  REQUIRE(agent.put("/v1/jobs", api_job("busy", "while :; do sleep 1; done")).status == 200);
  const auto group = member(agent.get("/v1/job/busy").body, "TaskGroups");
  const auto name = std::string(core::json::parse(group)->root().element(0).find("Name").value.string());
  const auto scale = R"({"Count":2,"Message":"much to do","Target":{"Group":")" + name + "\"}}";
  REQUIRE(
      await([&] { return agent.get("/v1/job/busy/deployment").body.find("running") != std::string::npos; }));
  CHECK(has(agent.put("/v1/job/busy/scale", scale).body, "job scaling blocked due to active deployment"));
  REQUIRE(
      await([&] { return agent.put("/v1/job/busy/scale", scale).status == 200; }, std::chrono::seconds(60)));
  const auto events = agent.cli({"job", "scaling-events", "-verbose", "busy"});
  INFO(events.out + events.err);
  CHECK(has(events.out, "much to do"));

  REQUIRE(agent.cli({"node", "drain", "-self", "-enable", "-detach", "-m", "a new disk"}).code == 0);
  CHECK(has(agent.get("/v1/nodes").body, R"("Meta":{"message":"a new disk"})"));

  const auto evals = core::json::parse(agent.get("/v1/evaluations?job=busy").body);
  REQUIRE(evals.ok());
  const std::string eval(evals->root().element(0).find("ID").value.string());
  CHECK(has(agent.cli({"eval", "delete", eval}).err, "eval broker must be paused"));
  REQUIRE(agent.cli({"operator", "scheduler", "set-config", "-pause-eval-broker=true"}).code == 0);
  CHECK(agent.cli({"eval", "delete", eval}).out == "Successfully deleted 1 evaluation\n");
  CHECK(agent.get("/v1/evaluation/" + eval).status == 404);
  CHECK(agent.cli({"eval", "delete", "-yes", "-filter", "JobID == busy"}).code == 0);
  CHECK(agent.get("/v1/evaluations?job=busy").body == "[]");
  agent.cli({"operator", "scheduler", "set-config", "-pause-eval-broker=false"});
  agent.remove("/v1/job/busy?purge=true&no_shutdown_delay=true");
}

TEST_CASE("routes of Nomad Enterprise say so, and an open edition has no licence",
          "[integration][operators]") {
  Single one;
  CHECK(one.agent.get("/v1/operator/license").status == 204);
  for (const auto* path : {"/v1/quotas", "/v1/quota/a", "/v1/sentinel/policies", "/v1/recommendations"})
    CHECK(one.agent.get(path).body == "Nomad Enterprise only endpoint");
}
