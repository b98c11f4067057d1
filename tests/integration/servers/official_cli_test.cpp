// SPDX-License-Identifier: MPL-2.0
// The official command line against an agent of ours: a user's tour.
#include <catch2/catch.hpp>

#include "tests/integration/harness/jobs.h"
#include "tests/integration/harness/other_program.h"

using namespace integration;

namespace {

constexpr const char* kWeb = R"(job "web" {
  meta { color = "red" }
  group "g" {
    count = 1
    network {
      port "http" {}
    }
    service {
      name     = "web"
      port     = "http"
      provider = "nomad"
    }
    update {
      min_healthy_time = "0s"
      healthy_deadline = "10s"
    }
    task "t" {
      driver = "raw_exec"
      config {
        command = "/bin/sh"
        args    = ["-c", "echo here; trap 'exit 0' INT; while :; do sleep 0.1; done"]
      }
      resources {
        cpu    = 20
        memory = 16
      }
    }
  }
}
)";

constexpr const char* kParameterized = R"(job "letter" {
  type = "batch"
  parameterized { meta_required = ["to"] }
  group "g" {
    task "t" {
      driver = "raw_exec"
      config {
        command = "/bin/echo"
        args    = ["for $${NOMAD_META_to}"]
      }
      dispatch_payload { file = "text" }
    }
  }
}
)";

class Official {
 public:
  Official(const Agent& agent, std::string program, std::string token = "")
      : agent_(agent), program_(std::move(program)), token_(std::move(token)) {}

  // Runs a command, and expects its exit code and a part of what it prints. Returns all that it printed.
  std::string operator()(std::vector<std::string> arguments, const std::string& part, int code = 0,
                         const std::string& input = "") const {
    std::string line;
    for (const auto& word : arguments) line += word + " ";
    CAPTURE(line);
    arguments.insert(arguments.begin(), program_);
    const auto ran = run(arguments,
                         {"NOMAD_ADDR=" + agent_.address(), "NOMAD_TOKEN=" + token_, "NOMAD_CLI_SHOW_HINTS=0",
                          "HOME=/nonexistent"},
                         input);
    CHECK(ran.code == code);
    CHECK_THAT(ran.out + ran.err, Catch::Contains(part));
    return ran.out;
  }

 private:
  const Agent& agent_;
  std::string program_, token_;
};

}  // namespace

TEST_CASE("the official command line takes a user's tour", "[integration][cli]") {
  const auto program = other_program("nomad", "1.11.3");
  if (skipped(program.missing)) return;
  Directory data, files;
  Agent agent({.arguments = {"-dev"}, .config = "", .data_dir = data.path(), .ports = {}});
  agent.start();
  REQUIRE(ready(agent));
  const Official nomad(agent, program.path);
  const auto web = files.file("web.hcl", kWeb);

  SECTION("of a service") {
    nomad({"job", "validate", web}, "Job validation successful");
    nomad({"job", "plan", web}, "+ Task Group: \"g\" (1 create)", 1);
    nomad({"job", "run", web}, "Deployment completed successfully");
    nomad({"job", "plan", web}, "All tasks successfully allocated");
    nomad({"job", "status", "web"}, "Deployment completed successfully");
    nomad({"job", "status", "-t", "{{(index (index . 0).Allocations 0).ClientStatus}}", "web"}, "running");
    nomad({"service", "info", "web"}, "127.0.0.1:");

    const auto alloc = newest_alloc(agent, "web");
    nomad({"alloc", "status", alloc}, "Task started by client");
    nomad({"alloc", "logs", alloc}, "here");
    nomad({"alloc", "fs", alloc, "alloc/logs/t.stdout.0"}, "here");
    nomad({"alloc", "exec", "-t=false", alloc, "/bin/sh", "-c", "cat; exit 3"}, "typed", 3, "typed");
    nomad({"alloc", "restart", alloc}, "");
    nomad({"alloc", "signal", "-s", "SIGNOPE", alloc}, "", 1);

    nomad({"job", "scale", "-detach", "web", "2"}, "Evaluation ID");
    const auto red =
        files.file("blue.hcl", std::string(kWeb).replace(std::string(kWeb).find("red"), 3, "blue"));
    nomad({"job", "run", "-detach", red}, "Job registration successful");
    nomad({"job", "history", "-p", "web"}, "+/- Meta[color]: \"red\" => \"blue\"");
    nomad({"job", "revert", "-detach", "web", "0"}, "");
    nomad({"job", "inspect", "-t", "{{.Meta.color}}", "web"}, "red");
    nomad({"job", "stop", "-purge", "web"}, "finished with status \"complete\"");
    nomad({"job", "status", "web"}, "No job(s) with prefix or ID \"web\" found", 1);
  }
  SECTION("of other jobs, data and the cluster") {
    nomad({"job", "run", files.file("letter.hcl", kParameterized)}, "Job registration successful");
    nomad({"job", "dispatch", "letter"}, "did not provide required meta keys: [to]", 1);
    nomad({"job", "dispatch", "-meta", "to=you", "letter", "-"}, "finished with status \"complete\"", 0,
          "hello");

    nomad({"var", "put", "a/b", "k=v"}, "\"k\": \"v\"");
    nomad({"var", "put", "a/b", "k=w"}, "Check-and-Set conflict", 1);
    nomad({"var", "get", "-item", "k", "a/b"}, "v");
    nomad({"var", "list", "-out", "terse"}, "a/b");
    nomad({"namespace", "apply", "-description", "for tests", "dev"},
          "Successfully applied namespace \"dev\"");
    nomad({"namespace", "list"}, "for tests");
    nomad({"namespace", "delete", "default"}, "can not delete default namespace", 1);
    nomad({"node", "pool", "info", "default"}, "Default node pool");

    nomad({"node", "status", "-self"}, "ready");
    nomad({"node", "meta", "apply", "rack=7"}, "");
    nomad({"node", "meta", "read"}, "rack");
    nomad({"node", "drain", "-enable", "-yes", "-self"}, "have stopped");
    nomad({"node", "eligibility", "-enable", "-self"}, "eligible for scheduling");
    nomad({"server", "members"}, "alive");
    nomad({"operator", "raft", "list-peers"}, "leader");
    nomad({"operator", "scheduler", "set-config", "-scheduler-algorithm", "spread"}, "updated");
    nomad({"operator", "snapshot", "save", files.path() + "/a.snap"}, "State file written");
    nomad({"system", "gc"}, "");
    nomad({"acl", "policy", "list"}, "ACL support disabled", 1);
  }
}

TEST_CASE("the official command line gives people their rights", "[integration][cli][acl]") {
  const auto program = other_program("nomad", "1.11.3");
  if (skipped(program.missing)) return;
  constexpr const char* kSecret = "2b778dd9-f5f1-6f29-b4b4-9a5fa948757a";
  Directory data, files;
  Agent agent({.arguments = {"-dev"},
               .config = "acl {\n  enabled = true\n}\n",
               .data_dir = data.path(),
               .ports = {}});
  agent.start();
  REQUIRE(await([&] { return agent.get("/v1/status/leader").body.size() > 4; }));
  REQUIRE(agent.cli({"acl", "bootstrap", "-"}, kSecret).code == 0);
  const Official stranger(agent, program.path), manager(agent, program.path, kSecret);
  stranger({"job", "status"}, "Permission denied", 1);
  const auto rules = files.file("rules.hcl", "namespace \"default\" {\n  policy = \"read\"\n}\n");
  manager({"acl", "policy", "apply", "reader", rules}, "Successfully wrote");
  const auto shown = manager({"acl", "token", "create", "-name", "ann", "-policy", "reader"}, "[reader]");
  const auto at = shown.find("Secret ID    = ");
  REQUIRE(at != std::string::npos);
  const Official reader(agent, program.path, shown.substr(at + 15, 36));
  reader({"job", "status"}, "No running jobs");
  reader({"system", "gc"}, "Permission denied", 1);
}
