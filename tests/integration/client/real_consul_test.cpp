// SPDX-License-Identifier: MPL-2.0
// Services and templates with the official Consul.
#include <catch2/catch.hpp>

#include <csignal>

#include "net/http/client/client.h"
#include "tests/integration/harness/jobs.h"
#include "tests/integration/stand_ins/originals.h"

using namespace integration;

namespace {

constexpr const char* kJob = R"(
job "web" {
  group "g" {
    network {
      port "http" {}
    }
    service {
      name     = "web"
      port     = "http"
      tags     = ["v1"]
      provider = "consul"
      check {
        type     = "http"
        path     = "/colour"
        interval = "1s"
        timeout  = "1s"
      }
    }
    task "server" {
      driver = "raw_exec"
      config {
        command = "/usr/bin/python3"
        args    = ["-m", "http.server", "${NOMAD_PORT_http}", "--bind", "127.0.0.1", "--directory", "local"]
      }
      template {
        destination = "local/colour"
        data        = "{{ key \"colour\" }}"
        change_mode = "noop"
        wait {
          min = "0s"
        }
      }
      template {
        destination = "local/catalogue"
        data        = <<-EOT
          {{ datacenters }}{{ range nodes }} {{ .Node }} {{ .TaggedAddresses.lan }}{{ end }}
          {{ with node }}{{ .Node.Node }} {{ range .Services }}{{ if eq .ID "consul" }}{{ .Service }}{{ end }}
          {{- end }}{{ end }}{{ with node "none" }}?{{ end }}
          {{ range service "consul" }}{{ len .NodeID }} {{ .Weights.Passing }} {{ (index .Checks 0).CheckID }}{{ end }}
          EOT
        once        = true
      }
      resources {
        memory = 32
      }
    }
  }
}
)";

}  // namespace

TEST_CASE("the official Consul knows a service, checks it, and forgets it when its job is stopped",
          "[integration][consul][official]") {
  const auto program = official_consul();
  if (skipped(program.missing)) return;
  RealConsul consul(program.path);
  consul.put("colour", "blue");
  Directory data;
  Agent agent({.arguments = {"-dev"}, .config = consul.config(), .data_dir = data.path(), .ports = {}});
  agent.start();
  REQUIRE(ready(agent));
  const auto ran = agent.cli({"job", "run", "-detach", "-"}, kJob);
  INFO(ran.out << ran.err);
  REQUIRE(ran.code == 0);
  INFO(agent.log());
  REQUIRE(consul.has("/v1/health/service/web?passing", "\"v1\""));
  const auto id = "_nomad-task-" + newest_alloc(agent, "web") + "-group-g-web-http";
  CHECK(consul.has("/v1/agent/services", id));
  CHECK(agent.cli({"alloc", "fs", newest_alloc(agent, "web"), "server/local/catalogue"}).out ==
        "[dc1] one 127.0.0.1\none consul\n36 1 serfHealth\n");
  consul.put("colour", "red");
  CHECK(await([&] {
    return agent.cli({"alloc", "fs", newest_alloc(agent, "web"), "server/local/colour"}).out == "red";
  }));

  agent.signal(SIGKILL);
  agent.wait();
  consul.restart();
  CHECK(consul.ask("/v1/agent/services").find(id) == std::string::npos);
  agent.start();
  REQUIRE(ready(agent));
  CHECK(consul.has("/v1/health/service/web?passing", id));
  REQUIRE(agent.cli({"job", "stop", "-detach", "web"}).code == 0);
  CHECK(await([&] { return consul.ask("/v1/agent/services").find(id) == std::string::npos; }));
}
