// SPDX-License-Identifier: MPL-2.0
// Services and templates with the official Consul.
#include <catch2/catch.hpp>

#include <csignal>

#include "net/http/client.h"
#include "tests/integration/harness/jobs.h"
#include "tests/integration/harness/other_process.h"
#include "tests/integration/harness/other_program.h"

using namespace integration;

namespace {

class RealConsul {
 public:
  explicit RealConsul(const std::string& program)
      : ports_(free_ports()),
        server_({program, "agent", "-dev", "-node=one", "-bind=127.0.0.1",
                 "-http-port=" + std::to_string(ports_.http), "-server-port=" + std::to_string(ports_.rpc),
                 "-serf-lan-port=" + std::to_string(ports_.serf), "-serf-wan-port=-1", "-dns-port=-1",
                 "-grpc-port=-1", "-hcl=disable_update_check = true"}) {
    await_leader();
    REQUIRE(has("/v1/health/service/consul", "serfHealth"));
  }
  // It comes back without its data.
  void restart() {
    server_.stop();
    server_.start();
    await_leader();
  }
  std::string ask(const std::string& target, net::http::Method method = net::http::Method::get,
                  const std::string& body = "") const {
    const auto answer =
        net::http::fetch({.server = {"127.0.0.1", static_cast<std::uint16_t>(ports_.http)}, .base_path = ""},
                         {.method = method, .target = target, .body = core::Bytes(body)});
    return answer.ok() && answer->status == 200 ? answer->body.text() : "";
  }
  void put(const std::string& key, const std::string& value) const {
    REQUIRE(ask("/v1/kv/" + key, net::http::Method::put, value).starts_with("true"));
  }
  bool has(const std::string& target, const std::string& text) const {
    return await([&] { return ask(target).find(text) != std::string::npos; });
  }
  std::string config() const {
    return "consul {\n  address = \"127.0.0.1:" + std::to_string(ports_.http) + "\"\n}\n";
  }

 private:
  void await_leader() const {
    INFO(server_.log());
    REQUIRE(await([&] { return ask("/v1/status/leader").size() > 2; }));
  }

  Ports ports_;
  OtherProcess server_;
};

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
  const auto program = other_program("consul", "1.7.3");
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
