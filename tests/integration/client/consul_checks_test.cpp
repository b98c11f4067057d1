// SPDX-License-Identifier: MPL-2.0
// Checks of services in Consul: results that the node reports, and results that it acts on.
#include <catch2/catch.hpp>

#include "net/http/client/client.h"
#include "tests/integration/harness/jobs.h"
#include "tests/integration/harness/secluded.h"
#include "tests/integration/harness/work.h"
#include "tests/integration/stand_ins/fake_consul.h"

using namespace integration;
using namespace std::chrono_literals;

namespace {

struct NodeWithConsul {
  NodeWithConsul()
      : agent({.arguments = {"-dev"},
               .config = consul.config("auto_advertise = false\n") + only_raw_exec(),
               .data_dir = data.path(),
               .ports = {}}) {
    consul.start();
    agent.start();
    REQUIRE(ready(agent));
  }

  FakeConsul consul{"sesame"};
  Directory data;
  Agent agent;
};

// A task with a service that has one check. `check`: HCL for its block.
std::string checked_task(const std::string& name, const std::string& script, const std::string& check) {
  return shell_task(
      name, "raw_exec", script + "; exec sleep 1000",
      "restart {\nattempts = 100\ninterval = \"1h\"\ndelay = \"100ms\"\n}\nservice {\nname = \"" + name +
          "\"\nprovider = \"consul\"\nport = \"http\"\ncheck {\ninterval = \"1s\"\ntimeout = \"30s\"\n" +
          check + "\n}\n}");
}

std::string job_of(const std::string& tasks) {
  return group_job("web", "service", "network {\nport \"http\" {}\n}\n" + tasks);
}

}  // namespace

TEST_CASE("the node runs a script check in its task, and tells Consul the status and the output",
          "[integration][services][consul]") {
  const NodeWithConsul node;
  run_job(node.agent, job_of(checked_task("t", "echo 0 >code", R"hcl(
    type    = "script"
    command = "/bin/sh"
    args    = ["-c", "read code <code; printf \"$NOMAD_TASK_NAME says $code\"; exit $code"])hcl")));
  const auto expect = [&](const std::string& status, const std::string& output) {
    const auto wanted = R"("Status":")" + status + R"(","Output":")" + output + "\"";
    std::string checks;
    await([&] { return (checks = node.consul.checks()).find(wanted) != std::string::npos; }, 60s);
    REQUIRE_THAT(checks, Catch::Contains(wanted));
  };
  const auto end_with = [&](const std::string& code) {
    node.data.file("alloc/" + newest_alloc(node.agent, "web") + "/t/code", code + "\n");
  };
  expect("passing", "t says 0");
  end_with("1");
  expect("warning", "t says 1");
  end_with("2");
  expect("critical", "t says 2");
  end_with("0");
  expect("passing", "t says 0");
}

TEST_CASE("check_restart restarts its task once Consul says that the check fails",
          "[integration][services][consul]") {
  const NodeWithConsul node;
  const auto diary = node.data.path() + "/starts.";
  const auto starts = [&](const std::string& task) { return text_of_file(diary + task).size(); };
  const auto script = "echo >>" + diary + "$NOMAD_TASK_NAME";
  const std::string tcp = "type = \"tcp\"\n";
  run_job(node.agent,
          job_of(checked_task("strict", script, tcp + "check_restart {\nlimit = 1\ngrace = \"1ms\"\n}") +
                 checked_task("lax", script, tcp)));
  REQUIRE(await(
      [&] { return node.consul.registered("strict") == 1 && starts("strict") > 0 && starts("lax") > 0; },
      60s));
  // Nothing listens on the port, but only Consul's word counts.
  const auto asked = node.consul.asked("/v1/agent/checks");
  REQUIRE(await([&] { return node.consul.asked("/v1/agent/checks") >= asked + 3; }, 60s));
  CHECK(starts("strict") == 1);

  REQUIRE(net::http::fetch(*net::http::parse_url(node.consul.address(), 0), {.target = "/fail-checks"}).ok());
  CHECK(await([&] { return starts("strict") > 1; }, 60s));
  CHECK(await([&] { return alloc_status(node.agent, "web").find("unhealthy") != std::string::npos; }, 60s));
  CHECK(starts("lax") == 1);
}
