// SPDX-License-Identifier: MPL-2.0
// Variables and their encryption keys, with complete agents.
#include <signal.h>
#include <sys/stat.h>

#include <catch2/catch.hpp>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "tests/integration/harness/jobs.h"
#include "tests/integration/harness/servers.h"

using namespace integration;

namespace {

constexpr const char* kSecret = "correct-horse-battery";

struct Dev {
  Dev() : agent({.arguments = {"-dev"}, .config = "", .data_dir = data.path(), .ports = {}}) {
    agent.start();
    REQUIRE(ready(agent));
  }
  Directory data;
  Agent agent;
};

// Whether any file below the directory contains the text.
bool anywhere(const std::string& directory, const std::string& text) {
  for (const auto& entry : std::filesystem::recursive_directory_iterator(directory)) {
    if (!entry.is_regular_file()) continue;
    std::ifstream file(entry.path(), std::ios::binary);
    std::stringstream all;
    all << file.rdbuf();
    if (all.str().find(text) != std::string::npos) return true;
  }
  return false;
}

std::string value(const Agent& agent, const std::string& path) {
  const auto got = agent.cli({"var", "get", "-item=k", path});
  return got.code == 0 ? got.out : "(" + got.err + ")";
}

std::string state_of_keys(const Agent& agent) {
  return agent.cli({"operator", "root", "keyring", "list"}).out;
}

}  // namespace

TEST_CASE("variables are written, shown, listed and deleted by command", "[integration][variables]") {
  Dev dev;
  const auto& agent = dev.agent;
  const auto put = [&](std::vector<std::string> words, const std::string& input = "") {
    words.insert(words.begin(), {"var", "put"});
    return agent.cli(words, input);
  };
  const auto created = put({"-out=none", "app/db", "k=one", "other=two"});
  CAPTURE(created.err);
  REQUIRE(created.code == 0);
  CHECK(created.out.starts_with("Created variable \"app/db\" with modify index "));
  CHECK(value(agent, "app/db") == "one");
  const auto shown = agent.cli({"var", "get", "-out=table", "app/db"});
  CHECK(shown.out.find("Path        = app/db") != std::string::npos);
  CHECK(shown.out.find("other = two") != std::string::npos);
  CHECK(agent.cli({"var", "get", "-out=go-template", "-template={{ .Items.other }}", "app/db"}).out ==
        "two\n");

  // A variable cannot be overwritten without its current modify index.
  const auto late = put({"app/db", "k=three"});
  CHECK(late.code == 1);
  CHECK(late.err.find("Check-and-Set conflict: the variable exists already") != std::string::npos);
  CHECK(late.err.find("one") == std::string::npos);
  const auto seen = agent.cli({"var", "get", "-out=hcl", "app/db"}).out;
  REQUIRE(put({"-in=hcl", "-", "k=from-hcl", "other="}, seen).code == 0);
  CHECK(agent.get("/v1/var/app/db").body.find("\"Items\":{\"k\":\"from-hcl\"}") != std::string::npos);
  CHECK(put({"-in=hcl", "-"}, seen).code == 1);
  REQUIRE(put({"-force", "app/db", "k=-"}, "from stdin\n").code == 0);
  CHECK(value(agent, "app/db") == "from stdin\n");

  REQUIRE(put({"app/cache", "k=v"}).code == 0);
  CHECK(agent.cli({"var", "list", "-out=terse", "app"}).out == "app/cache\napp/db\n");
  const auto page = agent.cli({"var", "list", "-out=terse", "-per-page=1"});
  CHECK(page.out == "app/cache\n");
  CHECK(page.err == "Next page token: app/db\n");
  CHECK(agent.cli({"var", "purge", "-check-index=1", "app/db"}).code == 1);
  CHECK(agent.cli({"var", "purge", "app/db"}).out == "Successfully purged variable \"app/db\"!\n");
  CHECK(agent.cli({"var", "get", "app/db"}).err.find("Variable not found") != std::string::npos);
  CHECK(put({"app/empty"}).code == 1);
  CHECK(put({"bad path", "k=v"}).err.find("invalid path") != std::string::npos);
  CHECK(put({"nomad/mine", "k=v"}).code == 1);
}

TEST_CASE("the example of a variable's file can be written as it is", "[integration][variables]") {
  Dev dev;
  for (const std::string format : {"hcl", "json"}) {
    const auto path = dev.data.path() + "/spec.nv." + format;
    REQUIRE(run(nomad({"var", "init", "-out=" + format, path})).code == 0);
    CHECK(run(nomad({"var", "init", "-out=" + format, path})).code == 1);  // overwrites nothing
    CHECK(dev.agent.cli({"var", "put", "-out=none", "example/" + format, "@" + path}).err == "");
  }
  CHECK(dev.agent.cli({"var", "list", "-out=terse"}).out == "example/hcl\nexample/json\n");
}

TEST_CASE("over HTTP, who writes too late is told what is there", "[integration][variables]") {
  Dev dev;
  const auto& agent = dev.agent;
  const auto put = [&](const std::string& query, const std::string& body) {
    return agent.put("/v1/var/app" + query, body);
  };
  const auto created = put("?cas=0", R"({"Items":{"k":"v"}})");
  REQUIRE(created.status == 200);
  CHECK(created.body.find("\"Items\":{\"k\":\"v\"}") != std::string::npos);
  const auto lost = put("?cas=0", R"({"Items":{"k":"w"}})");
  CHECK(lost.status == 409);
  CHECK(lost.body.find("\"Items\":{\"k\":\"v\"}") != std::string::npos);
  CHECK(put("?cas=x", R"({"Items":{"k":"w"}})").status == 400);
  CHECK(put("", "{}").body == "variable missing required Items object");
  CHECK(put("", R"({"Items":{}})").status == 400);
  CHECK(put("", R"({"Items":{"k":")" + std::string(65536, 'x') + R"("}})").body ==
        "variables are limited to 64KiB in total size");
  CHECK(agent.remove("/v1/var/app?cas=1").status == 409);
  CHECK(agent.remove("/v1/var/app").status == 204);
  CHECK(agent.remove("/v1/var/app").status == 204);
  CHECK(agent.get("/v1/var/app").body == "variable not found");
  CHECK(agent.get("/v1/vars").body == "[]");
}

TEST_CASE("of several commands one at a time runs with the lock of a variable",
          "[integration][variables][locks]") {
  Dev dev;
  const auto inside = dev.data.path() + "/inside";
  const auto one = nomad({}).front() + " var lock -address=" + dev.agent.address() + " app/leader '" +
                   "mkdir " + inside + " && sleep 0.2 && rmdir " + inside + " && echo done' & ";
  const auto ran = run({"/bin/sh", "-c", one + one + one + "wait"});
  CAPTURE(ran.err);
  CHECK(ran.out == "done\ndone\ndone\n");

  CHECK(dev.agent.cli({"var", "lock", "-shell=false", "app/leader", "/bin/sh", "-c", "exit 7"}).code == 7);
  REQUIRE(dev.agent.put("/v1/var/app/leader?lock-acquire", "{}").status == 200);
  const auto late = dev.agent.cli({"var", "lock", "-early-return", "app/leader", "echo", "never"});
  CHECK(late.code == 1);
  CHECK(late.out.empty());
  CHECK(late.err == "Lock error: somebody else holds the lock\n");
  CHECK(
      dev.agent.cli({"var", "put", "-force", "app/leader", "k=v"}).err.starts_with("The variable is locked"));
  CHECK(dev.agent.cli({"var", "purge", "app/leader"}).err.starts_with("The variable is locked"));
}

TEST_CASE("a command ends when the lock cannot be renewed", "[integration][variables][locks]") {
  Dev dev;
  const auto agent = std::to_string(dev.agent.pid());
  const auto lost = dev.agent.cli({"var", "lock", "-ttl=10s", "-delay=1s", "app/leader",
                                   "trap 'kill -CONT " + agent + "; echo ended; exit' TERM; kill -STOP " +
                                       agent + "; while :; do sleep 0.1; done"});
  CHECK(lost.code == 1);
  CHECK(lost.out == "ended\n");
  // Before it the shell may say "Terminated" of its sleep.
  CHECK(lost.err.find("Lock error: the lock was lost") != std::string::npos);
  CHECK(dev.agent.cli({"var", "lock", "app/leader", "echo next"}).out == "next\n");
}

TEST_CASE("the first variable waits for the cluster to form, as any write does",
          "[integration][variables][servers]") {
  const std::vector<Ports> ports{free_ports(), free_ports()};
  const Directory early_data, late_data;
  const auto config = server_config(ports, 2);
  Agent early({.arguments = {}, .config = config, .data_dir = early_data.path(), .ports = ports[0]});
  Agent late({.arguments = {}, .config = config, .data_dir = late_data.path(), .ports = ports[1]});
  early.start();
  REQUIRE(await([&] { return early.get("/v1/agent/self").status == 200; }));
  const auto begun = std::chrono::steady_clock::now();
  const auto alone = early.put("/v1/var/app", R"({"Items":{"k":"v"}})");
  CHECK(alone.status == 500);
  CHECK(alone.body.find("leader") != std::string::npos);
  CHECK(std::chrono::steady_clock::now() - begun >= std::chrono::seconds(4));
  late.start();
  REQUIRE(await([&] { return early.get("/v1/status/leader?stale").body.find(':') != std::string::npos; }));
  CHECK(late.put("/v1/var/app", R"({"Items":{"k":"v"}})").status == 200);
}

TEST_CASE("a lock outlives the leader, and lapses when it is not renewed",
          "[integration][variables][locks][servers]") {
  Servers servers;
  const int leader = servers.leader();
  REQUIRE(leader >= 0);
  const auto& other = servers[(leader + 1) % 3];
  const auto act = [&](const std::string& name, const std::string& id) {
    return other.put("/v1/var/app?lock-" + name,
                     R"({"Lock":{"ID":")" + id + R"(","TTL":"10s","LockDelay":"1s"}})");
  };
  REQUIRE(act("acquire", "mine").status == 200);
  servers.kill(leader);
  REQUIRE(await([&] { return act("renew", "mine").status == 200; }));
  const auto refused = act("acquire", "yours");
  CHECK(refused.status == 409);
  CHECK(refused.body.find("mine") == std::string::npos);
  CHECK(act("renew", "yours").body == "attempting to modify locked variable");
  REQUIRE(await([&] { return act("acquire", "yours").status == 200; }, std::chrono::seconds(40)));
  CHECK(act("renew", "mine").status == 409);
  CHECK(act("release", "yours").status == 200);
  CHECK(act("release", "yours").body == "variable doesn't hold a lock");
}

TEST_CASE("a variable's text is in no file of the agent, and in no log", "[integration][variables]") {
  Dev dev;
  REQUIRE(dev.agent.cli({"var", "put", "app", std::string("k=") + kSecret}).code == 0);
  REQUIRE(dev.agent.cli({"operator", "snapshot", "save", dev.data.path() + "/saved.snap"}).code == 0);
  CHECK_FALSE(anywhere(dev.data.path(), kSecret));
  CHECK(dev.agent.log().find(kSecret) == std::string::npos);
  CHECK(dev.agent.get("/v1/operator/log").body.find(kSecret) == std::string::npos);
  struct stat file {};
  REQUIRE(::stat((dev.data.path() + "/server/secrets.keyring").c_str(), &file) == 0);
  CHECK((file.st_mode & 0777) == 0600);
}

TEST_CASE("a task waits for its variable, and starts again when that changes",
          "[integration][variables][template]") {
  Dev dev;
  const auto& agent = dev.agent;
  const std::string job = R"(job "shop" {
  group "g" {
    task "main" {
      driver = "raw_exec"
      config {
        command = "/bin/sh"
        args    = ["-c", "cat secrets/x; exec sleep 100000"]
      }
      resources { memory = 16 }
      template {
        destination = "secrets/x"
        splay       = "0s"
        wait { min = "0s" }
        data        = "{{ with nomadVar \"nomad/jobs/shop\" }}{{ .k }}{{ end }}{{ range nomadVarList \"nomad/jobs\" }} {{ .Path }}{{ end }}{{ nomadVarExists \"none\" }}\n"
      }
    }
  }
})";
  REQUIRE(agent.cli({"job", "run", "-detach", "-"}, job).code == 0);
  REQUIRE(await([&] {
    const auto alloc = newest_alloc(agent, "shop");
    return !alloc.empty() &&
           agent.cli({"alloc", "status", alloc})
                   .out.find("Missing: nomad.var.block(nomad/jobs/shop@default.global)") != std::string::npos;
  }));
  REQUIRE(agent.cli({"var", "put", "nomad/jobs/shop", "k=one"}).code == 0);
  const auto logs = [&] { return agent.cli({"alloc", "logs", "-job", "shop"}).out; };
  // The list of variables may be a moment behind the variable itself, which makes a first line of its own.
  REQUIRE(await([&] { return logs().ends_with("one nomad/jobs/shopfalse\n"); }));
  REQUIRE(agent.cli({"var", "put", "-force", "nomad/jobs/shop", "k=two"}).code == 0);
  const std::string one = "one nomad/jobs/shopfalse\n", two = "two nomad/jobs/shopfalse\n";
  const bool started_again = await([&] { return logs().ends_with(one + two); });
  CAPTURE(logs(), agent.cli({"alloc", "status", newest_alloc(agent, "shop")}).out);
  CHECK(started_again);
}

TEST_CASE("three servers tell variables whoever leads, and after all of them were started again",
          "[integration][variables][servers]") {
  Servers servers;
  const int leader = servers.leader();
  REQUIRE(leader >= 0);
  const int follower = (leader + 1) % 3, other = (leader + 2) % 3;
  const auto created = servers[follower].cli({"var", "put", "app", "k=one"});
  CAPTURE(created.err);
  REQUIRE(created.code == 0);
  for (int i = 0; i < 3; ++i) CHECK(value(servers[i], "app") == "one");

  servers.kill(leader);
  REQUIRE(await([&] { return servers[other].cli({"var", "put", "-force", "app", "k=two"}).code == 0; }));
  CHECK(value(servers[follower], "app") == "two");
  REQUIRE(await([&] { return state_of_keys(servers[other]).find("active") != std::string::npos; }));
  REQUIRE(servers[other].put("/v1/var/locked?lock-acquire", "{}").status == 200);  // has no items
  REQUIRE(servers[other].cli({"operator", "root", "keyring", "rotate", "-full"}).code == 0);
  CHECK(value(servers[follower], "app") == "two");
  // The old key does not encrypt anything any more, so it can be removed.
  REQUIRE(await([&] {
    const auto keys = state_of_keys(servers[other]);
    return keys.find("inactive") != std::string::npos && keys.find("rekeying") == std::string::npos;
  }));

  servers[leader].start();
  REQUIRE(await([&] { return value(servers[leader], "app") == "two"; }));
  for (int i = 0; i < 3; ++i) servers.kill(i);
  for (int i = 0; i < 3; ++i) servers[i].start();
  REQUIRE(await([&] { return servers.leader() >= 0; }));
  for (int i = 0; i < 3; ++i) CHECK(await([&] { return value(servers[i], "app") == "two"; }));
}

TEST_CASE("a server that lost its directory is given what opens root keys",
          "[integration][variables][servers]") {
  Servers servers;
  const int leader = servers.leader();
  REQUIRE(leader >= 0);
  REQUIRE(servers[leader].cli({"var", "put", "app", "k=one"}).code == 0);
  const int lost = (leader + 1) % 3;
  servers.kill(lost);
  REQUIRE(std::filesystem::remove(servers.data_dir(lost) + "/server/secrets.keyring"));
  servers[lost].start();
  CHECK(await([&] { return std::filesystem::exists(servers.data_dir(lost) + "/server/secrets.keyring"); }));
  CHECK(await([&] { return value(servers[lost], "app") == "one"; }));
}
