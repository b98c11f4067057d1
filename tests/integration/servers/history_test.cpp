// SPDX-License-Identifier: MPL-2.0
// The past of real servers: `history`, `why`, `state`, `-at`, `operator replay` and `job bisect`.
#include <catch2/catch.hpp>

#include <csignal>
#include <filesystem>

#include "tests/integration/harness/jobs.h"
#include "tests/integration/harness/servers.h"
#include "tests/integration/harness/work.h"

using namespace integration;
using Catch::Contains;

namespace {

constexpr const char* kBoss = "2b778dd9-f5f1-6f29-b4b4-9a5fa948757a";

std::string member_of(const std::string& json, const char* name) {
  const auto document = core::json::parse(json);
  INFO(json);
  REQUIRE(document.ok());
  const auto value = document->root().find(name).value;
  return value.kind() == core::json::Kind::string ? std::string(value.string()) : value.text();
}

std::string printed(const Agent& agent, std::vector<std::string> arguments,
                    const std::vector<std::string>& environment = {}) {
  auto with_address = environment;
  with_address.push_back("NOMAD_ADDR=" + agent.address());
  const auto ran = run(nomad(std::move(arguments)), with_address);
  INFO(ran.out << ran.err);
  CHECK(ran.code == 0);
  return ran.out;
}

// Registers a job of this priority that no node can run, and returns the index of that.
std::string submit(const Agent& agent, const std::string& id, int priority,
                   const std::string& ns = "default") {
  auto job = api_job(id, "sleep 1000");
  job.insert(job.find("\"ID\""),
             "\"Namespace\":\"" + ns + "\",\"Priority\":" + std::to_string(priority) + ",");
  HttpAnswer answer;
  REQUIRE(await([&] { return (answer = agent.put("/v1/jobs", job)).status == 200; }));
  return member_of(answer.body, "JobModifyIndex");
}

struct LoneServer {
  explicit LoneServer(const std::string& server = "", const std::string& more = "")
      : agent({.arguments = {},
               .config = sealed_config() + more +
                         "\nbind_addr = \"127.0.0.1\"\nserver {\nenabled = true\nbootstrap_expect = 1\n" +
                         server + "\n}\n",
               .data_dir = data.path(),
               .ports = {}}) {
    start();
  }
  void start() {
    agent.start();
    REQUIRE(await([&] { return agent.get("/v1/status/leader").body.size() > 4; }));
  }
  Directory data;
  Agent agent;
};

}  // namespace

TEST_CASE("history: what happened to a job and why, and the state as it was", "[integration][history]") {
  DevNode dev;
  auto& agent = dev.agent;
  run_job(agent, group_job("web", "service", shell_task("t", "raw_exec", "sleep 1000")));
  REQUIRE(reaches(agent, "web", "running"));
  const auto alloc = newest_alloc(agent, "web");
  const auto running = member_of(agent.get("/v1/history").body, "Ends");
  printed(agent, {"job", "stop", "-detach", "web"});
  REQUIRE(reaches(agent, "web", "complete"));

  const auto why = printed(agent, {"why", alloc.substr(0, 8)});
  CHECK_THAT(why, Catch::Matches(
                      "allocation \\w+ stopped: .*\n  because evaluation \\w+ created for job-deregister .*\n"
                      "  because job web stopped, as version 1 .*\n  as asked by 127.0.0.1\n"));
  CHECK_THAT(printed(agent, {"state", "diff", running}),
             Contains("Job web\n  stopped, as version 1\n") && Contains(alloc.substr(0, 8) + " complete"));
  CHECK_THAT(printed(agent, {"history", member_of(agent.get("/v1/allocation/" + alloc).body, "NodeName")}),
             Contains("registered") && Contains("placed on"));

  printed(agent, {"job", "stop", "-detach", "-purge", "web"});
  REQUIRE(await(
      [&] { return agent.put("/v1/system/gc", ""), agent.get("/v1/allocation/" + alloc).status == 404; }));
  const auto history = printed(agent, {"history", "web"});
  CHECK_THAT(history, Catch::Matches("[^]*job web +127.0.0.1 +version 0 submitted[^]*plan of \\w+ +placed "
                                     "on[^]*node \\w+ +running[^]*removed[^]*"));
  CHECK_THAT(printed(agent, {"history", "-since", running, "web"}),
             Contains("stopped") && !Contains("submitted"));
  CHECK_THAT(printed(agent, {"job", "status", "-at", running, "web"}),
             Contains(alloc.substr(0, 8)) && Contains("running"));
  CHECK_THAT(printed(agent, {"state", "at", running, "alloc", "status", alloc.substr(0, 8)}),
             Contains("running") && !Contains("stats"));
  CHECK_THAT(printed(agent, {"node", "status", "-at", running, node_id_of(agent)}),
             Contains(alloc.substr(0, 8)));
  CHECK_THAT(printed(agent, {"operator", "sql", "-csv", "-at", running, "select job_id from allocations"}),
             Contains("\nweb\n"));
  CHECK(agent.get("/v1/jobs?at=0").body == "[]");
  CHECK(agent.get("/v1/jobs?at=2001-01-01T00:00:00Z").body == "[]");
  CHECK_THAT(printed(agent, {"job", "status", "-at", "0s"}), !Contains("web"));

  run_job(agent, group_job("fails", "batch", shell_task("t", "raw_exec", "exit 3")));
  REQUIRE(reaches(agent, "fails", "failed"));
  CHECK_THAT(printed(agent, {"why", "fails"}), Contains("failed: task t: Exit Code: 3"));
}

TEST_CASE("history: the past cannot be changed, and wrong moments are named", "[integration][history]") {
  LoneServer server;
  auto& agent = server.agent;
  const auto index = submit(agent, "web", 10);
  CHECK(agent.remove("/v1/job/web?at=" + index).status == 400);
  CHECK(agent.put("/v1/jobs?at=0", api_job("other", "sleep 1")).status == 400);
  CHECK(member_of(agent.get("/v1/job/web").body, "Stop") == "false");
  for (const auto* path : {"/v1/status/leader", "/v1/operator/log", "/v1/event/stream", "/v1/agent/self"})
    CHECK(agent.get(path + ("?at=" + index)).status == 400);
  CHECK_THAT(agent.get("/v1/jobs?at=noon").body, Contains("\"noon\" is neither an index nor a time"));
  CHECK_THAT(agent.get("/v1/jobs?at=99999").body, Contains("there is no log entry 99999 yet"));
  CHECK(agent.get("/v1/history/changes/web?per_page=0").status == 400);
  CHECK(agent.get("/v1/history/diff").status == 400);
  CHECK_THAT(agent.cli({"job", "status", "-at", "2026-02-30"}).err, Contains("is not a moment"));
  CHECK_THAT(agent.cli({"state", "at", index, "job", "stop", "web"}).err,
             Contains("is not a command that can read an earlier state"));
  CHECK_THAT(agent.cli({"history", "nothing"}).err, Contains("The history has no record of \"nothing\""));
}

TEST_CASE("history: a token sees of the past what it may see today, and nobody sees secrets",
          "[integration][history]") {
  LoneServer server("", "acl { enabled = true }");
  auto& agent = server.agent;
  REQUIRE(await([&] {
    return agent.put("/v1/acl/bootstrap", std::string(R"({"BootstrapSecret":")") + kBoss + "\"}").status ==
           200;
  }));
  agent.ask_with(kBoss);
  const auto boss = member_of(agent.get("/v1/acl/token/self").body, "AccessorID");
  const auto allow = [&](const std::string& ns) {
    agent.ask_with(kBoss);
    REQUIRE(
        agent.cli({"acl", "policy", "apply", "team", "-"}, "namespace \"" + ns + "\" { policy = \"read\" }")
            .code == 0);
  };
  REQUIRE(agent.cli({"namespace", "apply", "apps"}).code == 0);
  allow("apps");
  const auto team =
      member_of(agent.put("/v1/acl/token", R"({"Type":"client","Policies":["team"]})").body, "SecretID");
  REQUIRE(
      await([&] { return agent.put("/v1/var/db", R"({"Items":{"password":"hunter2"}})").status == 200; }));
  submit(agent, "public", 10);
  const auto then = submit(agent, "hidden", 10, "apps");
  const auto by = R"("By":{"AccessorID":")" + boss + R"(","Address":"127.0.0.1")";
  CHECK_THAT(agent.get("/v1/operator/log?type=JobRegistered").body, Contains(by));
  CHECK_THAT(agent.get("/v1/history/changes/public").body, Contains(by + R"(,"Name":"Bootstrap Token"})"));
  for (const auto* path : {"/v1/var/db", "/v1/acl/token/self", "/v1/operator/keyring/keys"})
    CHECK(agent.get(path + ("?at=" + then)).status == 400);
  const auto secrets = agent.put("/v1/operator/sql?at=" + then,
                                 R"({"Query":"select count(*) from record where kind = 'acl_secret'"})");
  CHECK(member_of(secrets.body, "Rows") == "[[0]]");
  const auto hidden_eval =
      member_of(agent.put("/v1/job/hidden/evaluate?namespace=apps", "{}").body, "EvalID");
  const auto later = member_of(agent.get("/v1/history").body, "Ends");

  agent.ask_with(team);
  CHECK(agent.get("/v1/job/hidden?namespace=apps&at=" + then).status == 200);
  CHECK_THAT(agent.get("/v1/history/changes/" + hidden_eval).body, Contains("created"));
  allow("default");
  agent.ask_with(team);
  CHECK(agent.get("/v1/job/hidden?namespace=apps&at=" + then).status == 403);
  CHECK(agent.get("/v1/evaluation/" + hidden_eval + "?at=" + later).status == 403);
  CHECK(agent.get("/v1/nodes?at=" + then).status == 403);
  CHECK(agent.get("/v1/acl/policy/team").status == 200);
  for (const auto* path : {"policy/team", "policies", "tokens", "auth-methods"})
    CHECK(agent.get(std::string("/v1/acl/") + path + "?at=" + then).status == 403);
  for (const auto& path : {"/v1/jobs?namespace=*&at=" + then, std::string("/v1/history/diff?since=0")})
    CHECK_THAT(agent.get(path).body, Contains("public") && !Contains("hidden"));
  for (const auto& path : {std::string("changes/hidden?namespace=apps"),
                           std::string("why/hidden?namespace=*"), "changes/" + hidden_eval})
    CHECK(member_of(agent.get("/v1/history/" + path).body, "Changes") == "[]");
  CHECK_THAT(agent.get("/v1/history/why/public").body,
             Contains("submitted") && !Contains(boss) && !Contains("127.0.0.1"));
  CHECK(agent.get("/v1/operator/replay").status == 403);
  agent.ask_with("");
  CHECK(agent.get("/v1/history/changes/public").status == 403);

  agent.ask_with(kBoss);
  CHECK_THAT(agent.cli({"acl", "policy", "info", "-at", then, "team"}).out, Contains("namespace \"apps\""));
  CHECK_THAT(agent.get("/v1/acl/tokens?at=" + then).body,
             Contains(boss) && Contains("team") && !Contains(team));
  CHECK_THAT(agent.get("/v1/acl/token/" + boss + "?at=" + then).body, Contains(boss) && !Contains(kBoss));
}

TEST_CASE("history: autopilot's settings as they were", "[integration][history]") {
  LoneServer server;
  auto& agent = server.agent;
  const auto set = [&](const std::string& logs) {
    REQUIRE(agent.cli({"operator", "autopilot", "set-config", "-max-trailing-logs", logs}).code == 0);
    return member_of(agent.get("/v1/operator/autopilot/configuration").body, "ModifyIndex");
  };
  const auto before = submit(agent, "web", 10);
  const auto first = set("111");
  set("222");
  CHECK_THAT(agent.cli({"operator", "autopilot", "get-config", "-at", first}).out,
             Contains("MaxTrailingLogs = 111") && Contains("LastContactThreshold = 200ms"));
  CHECK(member_of(agent.get("/v1/operator/autopilot/configuration?at=" + first).body, "ModifyIndex") ==
        first);
  CHECK_THAT(agent.cli({"operator", "autopilot", "get-config", "-at", before}).err,
             Contains("no autopilot configuration was stored at that time"));
}

TEST_CASE("history: log_retention keeps what Raft is done with, over a crash, until it is turned off",
          "[integration][history]") {
  const std::string often = "snapshot_every = 20\ntrailing_logs = 1\n";
  LoneServer server(often + "log_retention = \"24h\"");
  auto& agent = server.agent;
  const auto first = submit(agent, "web", 10);
  auto large = api_job("large", std::string(100'000, ' ') + "sleep 1");
  const auto retired = server.data.path() + "/server/history/00000000000000000001.seg";
  REQUIRE(await([&] { return agent.put("/v1/jobs", large), std::filesystem::exists(retired); },
                std::chrono::seconds(100)));
  submit(agent, "web", 20);
  const auto history = agent.get("/v1/history/changes/web?at=" + submit(agent, "web", 30));
  CHECK_THAT(history.body, Contains("version 0 submitted") && Contains("version 2 submitted"));
  const auto last = member_of(agent.get("/v1/job/web").body, "JobModifyIndex");
  agent.signal(SIGKILL);
  agent.wait();
  server.start();
  CHECK(agent.get("/v1/history/changes/web?at=" + last).body == history.body);
  CHECK(member_of(agent.get("/v1/job/web?at=" + first).body, "Priority") == "10");
  CHECK_THAT(printed(agent, {"operator", "replay", "-verify"}),
             Contains("Entries 1 to ") && Contains("as stored"));

  agent.signal(SIGTERM);
  CHECK(agent.wait() == 0);
  agent.configure(sealed_config() +
                  "bind_addr = \"127.0.0.1\"\nserver {\nenabled = true\nbootstrap_expect = 1\n" + often +
                  "}\n");
  server.start();
  REQUIRE(await([&] { return !std::filesystem::exists(retired); }));
  CHECK_THAT(agent.get("/v1/job/web?at=" + first).body, Contains("is not kept"));
}

TEST_CASE("history: a restored snapshot is a change like others", "[integration][history]") {
  LoneServer server(GENERATE("", "log_retention = \"1h\""));
  auto& agent = server.agent;
  submit(agent, "web", 10);
  const auto backup = server.data.path() + "/backup";
  printed(agent, {"operator", "snapshot", "save", backup});
  const auto before = submit(agent, "later", 10);
  printed(agent, {"operator", "snapshot", "restore", backup});
  CHECK_THAT(printed(agent, {"history", "later"}),
             Catch::Matches("[^]*submitted[^]*restored snapshot +removed\n"));
  CHECK(agent.get("/v1/job/later?at=" + before).status == 200);
  CHECK(agent.get("/v1/job/later?at=2200-01-01T00:00:00Z").status == 404);
  printed(agent, {"operator", "replay", "-verify"});
}

TEST_CASE("history: every server names who asked, and servers are compared", "[integration][history]") {
  Servers servers("log_retention = \"1h\"");
  REQUIRE(await([&] { return servers.leader() >= 0; }));
  const auto leader = std::max(servers.leader(), 0);
  auto& follower = servers[(leader + 1) % 3];
  Directory data;
  Agent client({.arguments = {},
                .config = sealed_config() +
                          "bind_addr = \"127.0.0.1\"\nclient {\nenabled = true\nservers = [\"" +
                          rpc_of(follower.ports()) + "\"]\n}\n",
                .data_dir = data.path(),
                .ports = {}});
  client.start();
  submit(follower, "forwarded", 10);
  const auto index = submit(client, "through-client", 10);
  for (const auto* agent : {&servers[0], &servers[1], &servers[2], &client})
    for (const std::string job : {"forwarded", "through-client"})
      CHECK(await([&] {
        return agent->get("/v1/history/changes/" + job).body.find(R"("By":{"Address":"127.0.0.1"})") !=
               std::string::npos;
      }));
  CHECK(await([&] { return client.get("/v1/job/through-client?at=" + index).status == 200; }));
  CHECK_THAT(printed(follower, {"operator", "replay", "-verify", "-against", servers[leader].address()}),
             Contains("has the same log and the same state"));

  LoneServer stranger;
  const auto differs = follower.cli({"operator", "replay", "-against", stranger.agent.address()});
  CHECK(differs.code == 2);
  CHECK_THAT(differs.out, Contains("differs from entry 1 on"));
}

TEST_CASE("history: bisect finds the first bad version, also one that the state has forgotten",
          "[integration][history]") {
  LoneServer server;
  auto& agent = server.agent;
  std::vector<std::string> indexes;
  for (int version = 0; version < 12; ++version) indexes.push_back(submit(agent, "web", 10 + version));
  const auto check =
      "test $(" + nomad({})[0] + " job inspect -at $NOMAD_AT -t '{{.Priority}}' $NOMAD_JOB_ID) -lt 13";
  const auto first = "The first bad one is:\n  entry " + indexes[3] + " (version 3)";
  CHECK_THAT(printed(agent, {"job", "bisect", "-good", "0", "web", "--", "/bin/sh", "-c", check}),
             Contains(first));
  CHECK_THAT(printed(agent, {"job", "bisect", "-good-at", indexes[1], "-bad-at", indexes[9], "web", "--",
                             "/bin/sh", "-c", check}),
             Contains(first));
  const auto skipping = agent.cli({"job", "bisect", "-good", "0", "-bad", "4", "web", "--", "/bin/sh", "-c",
                                   "case $NOMAD_JOB_VERSION in 1) exit 0;; 2) exit 125;; *) exit 1;; esac"});
  CHECK(skipping.code == 2);
  CHECK_THAT(skipping.out,
             Catch::Matches("[^]*is among:\n[^]*version 2 submitted[^]*version 3 submitted[^]*"));
  CHECK_THAT(agent.cli({"job", "bisect", "-good", "0", "web", "/bin/true"}).err,
             Contains("The command succeeds for the version or moment given as bad"));
  CHECK_THAT(agent.cli({"job", "bisect", "-good", "77", "web", "/bin/true"}).err,
             Contains("no submission of version 77"));
}
