// SPDX-License-Identifier: MPL-2.0
// Texts and tags of versions, actions, metadata of nodes and reloading, with the real command line and agent.
#include <catch2/catch.hpp>

#include <csignal>

#include "tests/integration/harness/jobs.h"

using namespace integration;

namespace {

const std::string kJob = R"(variable "word" {
  default = "none"
}
# A comment that JSON would not keep.
job "web" {
  ui {
    description = "greets"
  }
  group "g" {
    task "t" {
      driver = "raw_exec"
      config {
        command = "/bin/sleep"
        args    = ["1000"]
      }
      env { WORD = var.word }
      action "greet" {
        command = "/bin/sh"
        args    = ["-c", "echo hello $WORD; exit 3"]
      }
      resources { memory = 16 }
    }
  }
}
)";

struct Dev {
  Directory data;
  Agent agent{{.arguments = {"-dev"},
               .config = "client {\n  meta {\n    rack = \"r1\"\n  }\n}\n",
               .data_dir = data.path(),
               .ports = {}}};
  Dev() {
    agent.start();
    REQUIRE(ready(agent));
  }
  void run(const std::string& job, std::vector<std::string> flags) const {
    std::vector<std::string> words{"job", "run", "-detach"};
    words.insert(words.end(), flags.begin(), flags.end());
    words.emplace_back("-");
    const auto ran = agent.cli(words, job);
    INFO(ran.err);
    REQUIRE(ran.code == 0);
  }
};

}  // namespace

TEST_CASE("a job's file, versions and actions are there for whoever did not write it",
          "[integration][jobs]") {
  Dev dev;
  const auto& agent = dev.agent;
  dev.run(kJob, {"-var", "word=world"});
  CHECK(agent.cli({"job", "inspect", "-hcl", "web"}).out == kJob);
  CHECK(agent.cli({"job", "inspect", "-hcl", "-with-vars", "web"}).out == kJob + "# -var word=world\n");

  CHECK(agent.cli({"job", "tag", "apply", "-name", "first", "-description", "it works", "web"}).out ==
        "Job version 0 tagged with name \"first\"\n");
  dev.run(kJob, {"-var", "word=moon"});
  CHECK(agent.cli({"job", "history", "-diff-tag", "first", "web"}).out.find("\"world\" => \"moon\"") !=
        std::string::npos);
  const auto reverted = agent.cli({"job", "revert", "-detach", "web", "first"});
  INFO(reverted.err);
  CHECK(reverted.code == 0);
  CHECK(agent.cli({"job", "inspect", "-hcl", "-with-vars", "web"}).out == kJob + "# -var word=world\n");
  CHECK(agent.cli({"job", "tag", "unset", "-name", "first", "web"}).out ==
        "Tag \"first\" removed from job \"web\"\n");
  CHECK(agent.cli({"job", "tag", "unset", "-name", "first", "web"}).code == 1);

  const bool runs = await([&] { return client_status(agent, "web") == "running"; });
  const auto* events =
      "{{.ClientStatus}}{{range .TaskStates}}{{range .Events}}; {{.DisplayMessage}}{{end}}{{end}}";
  INFO(agent.cli({"alloc", "status", "-t", events, newest_alloc(agent, "web")}).out);
  REQUIRE(runs);
  const auto greeted = agent.cli({"action", "-job", "web", "greet"});
  CHECK(greeted.out == "hello world\n");
  CHECK(greeted.code == 3);
  const auto unknown = agent.cli({"action", "-job", "web", "leave"});
  CHECK(unknown.code == 1);
  CHECK(unknown.err.find("greet of task t") != std::string::npos);
  agent.cli({"job", "stop", "-detach", "web"});
  CHECK(await([&] { return client_status(agent, "web") == "complete"; }));
}

TEST_CASE("a node's metadata changes while its agent runs, and outlives it", "[integration][client]") {
  Dev dev;
  auto& agent = dev.agent;
  CHECK(agent.cli({"node", "meta", "apply", "-unset", "rack", "colour=red"}).code == 0);
  const auto seen = [&] { return agent.get("/v1/nodes?filter=Meta.colour%20==%20red").body; };
  CHECK(await([&] { return seen().find("\"ID\"") != std::string::npos; }));
  agent.signal(SIGINT);
  agent.wait();
  agent.start();
  REQUIRE(ready(agent));
  const auto meta = agent.cli({"node", "meta", "read", "-json"}).out;
  CHECK(core::json::parse(meta)->root().find("Meta").value.text() == R"({"colour":"red"})");
  CHECK(core::json::parse(meta)->root().find("Static").value.text() == R"({"rack":"r1"})");
}

TEST_CASE("an agent reads its configuration again over HTTP", "[integration][agent]") {
  Dev dev;
  CHECK(dev.agent.put("/v1/agent/reload", "").status == 200);
  dev.agent.configure("log_level = 7 7");
  const auto refused = dev.agent.put("/v1/agent/reload", "");
  CHECK(refused.status == 500);
  CHECK_FALSE(refused.body.empty());
  CHECK(dev.agent.get("/v1/agent/health").status == 200);
}
