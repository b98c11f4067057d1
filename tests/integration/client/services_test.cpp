// SPDX-License-Identifier: MPL-2.0
// Services of tasks, registered in Consul and in Nomad's own catalogue.
#include <catch2/catch.hpp>

#include <csignal>
#include <cstdlib>

#include "tests/integration/harness/jobs.h"
#include "tests/integration/harness/network.h"
#include "tests/integration/stand_ins/fake_consul.h"

using namespace integration;
using namespace std::chrono_literals;

namespace {

// A job with one sleeping task and a service "shop".
std::string shop(const std::string& service, int count = 1) {
  return R"({"Job":{"ID":"shop","Name":"shop","Type":"service","Datacenters":["dc1"],"TaskGroups":[{"Name":"web","Count":)" +
         std::to_string(count) +
         R"(,"Networks":[{"DynamicPorts":[{"Label":"http"}]}],"Services":[{"Name":"shop","PortLabel":"http",)" +
         service +
         R"(}],"Tasks":[{"Name":"main","Driver":"raw_exec","Resources":{"CPU":20,"MemoryMB":20},"Config":{"command":"/bin/sleep","args":["600"]}}]}]}})";
}

std::string dev_config(const std::string& consul) {
  return "client {\n  options = { \"driver.raw_exec.enable\" = \"true\" }\n}\n" + consul;
}

struct Dev {
  explicit Dev(const std::string& config)
      : agent({.arguments = {"-dev"},
               .config = dev_config(config),
               .data_dir = directory.path(),
               .ports = {}}) {
    agent.start();
    REQUIRE(ready(agent));
  }
  Directory directory;
  Agent agent;
};

}  // namespace

TEST_CASE("a service is in Consul while its tasks run, whoever is restarted",
          "[integration][services][consul]") {
  FakeConsul consul("sesame");
  consul.start();
  Dev dev(consul.config());
  const auto has = [&](const std::string& text) { return consul.services().find(text) != std::string::npos; };
  const std::string check = R"("Checks":[{"Type":"tcp","Interval":10000000000,"Timeout":2000000000}])";
  REQUIRE(dev.agent.put("/v1/jobs", shop(R"("Tags":["v1"],)" + check)).status == 200);
  CHECK(await([&] { return consul.registered("shop") == 1 && has(R"("Tags":["v1"])"); }));

  REQUIRE(dev.agent.put("/v1/jobs", shop(R"("Tags":["v2"],)" + check)).status == 200);
  CHECK(await([&] { return has(R"("Tags":["v2"])"); }));
  CHECK(consul.asked("/v1/agent/service/deregister") == 0);  // updated in place, without a deregistration

  consul.stop();
  consul.start();
  CHECK(await([&] { return consul.registered("shop") == 1; }, 60s));

  const auto alloc = newest_alloc(dev.agent, "shop");
  dev.agent.signal(SIGKILL);
  dev.agent.wait();
  consul.start();
  dev.agent.start();
  CHECK(await([&] { return consul.registered("shop") == 1 && has("_nomad-task-" + alloc); }, 60s));

  REQUIRE(ready(dev.agent));
  REQUIRE(dev.agent.remove("/v1/job/shop").status == 200);
  CHECK(await([&] { return consul.registered("shop") == 0; }));
}

TEST_CASE("a service that Consul cannot have is told of with its task", "[integration][services][consul]") {
  FakeConsul consul("sesame");
  Dev dev(consul.config());
  REQUIRE(dev.agent.put("/v1/jobs", shop(R"("Provider":"consul")")).status == 200);
  CHECK(await([&] {
    return dev.agent.get("/v1/job/shop/allocations")
               .body.find("Service \\\"shop\\\" is not registered in Consul") != std::string::npos;
  }));
  CHECK(dev.agent.says("Service \"shop\" is not registered in Consul"));
  consul.start();
  CHECK(await([&] { return consul.registered("shop") == 1; }, 40s));
}

TEST_CASE("the cluster's own catalogue has a service for as long as its task runs",
          "[integration][services]") {
  const auto nobody = "consul {\n  address = \"127.0.0.1:" + std::to_string(free_ports().http) + "\"\n}\n";
  Dev dev(nobody);
  auto& agent = dev.agent;
  CHECK(agent.get("/v1/services").body == "[]");
  REQUIRE(agent.put("/v1/jobs", shop(R"("Provider":"nomad","Tags":["v1","blue"])", 2)).status == 200);
  REQUIRE(await([&] { return agent.sql("SELECT count(*) FROM services") == "2\n"; }));
  CHECK(agent.get("/v1/services").body ==
        R"([{"Namespace":"default","Services":[{"ServiceName":"shop","Tags":["blue","v1"]}]}])");
  const auto instances = agent.get("/v1/service/shop");
  CHECK(instances.body.find(R"("JobID":"shop")") != std::string::npos);
  CHECK(agent.get("/v1/job/shop/services").body == instances.body);
  CHECK(agent.get("/v1/job/other/services").status == 404);

  const auto one = agent.get("/v1/service/shop?choose=1%7Ckey").body;
  CHECK(one.size() < instances.body.size());
  CHECK(agent.get("/v1/service/shop?choose=1%7Ckey").body == one);
  CHECK(agent.get("/v1/service/shop?choose=none").status == 400);

  const auto listed = agent.cli({"service", "list"});
  CHECK(listed.out == "Service Name  Tags\nshop          [blue,v1]\n");
  CHECK(agent.cli({"service", "info", "shop"}).out.find("shop    ") != std::string::npos);

  // Blocking queries return when the service is removed together with its tasks.
  REQUIRE(agent.remove("/v1/job/shop").status == 200);
  auto index = instances.index;
  CHECK(await([&] {
    const auto next = agent.get("/v1/service/shop?wait=5s&index=" + std::to_string(index));
    index = next.index;
    return next.body == "[]";
  }));
  CHECK(
      agent.cli({"service", "delete", "shop", "_nomad-task-x"}).err.find("service registration not found") !=
      std::string::npos);
}

TEST_CASE("a service's checks are made on its node, and a task that fails one is restarted",
          "[integration][services]") {
  const auto nobody = "consul {\n  address = \"127.0.0.1:" + std::to_string(free_ports().http) + "\"\n}\n";
  Dev dev(nobody);
  auto& agent = dev.agent;
  const auto checks = [](const std::string& restart) {
    return R"("Provider":"nomad","Checks":[{"Name":"good","Type":"script","Command":"/bin/sh","Args":["-c","test \"$NOMAD_TASK_NAME\" = main"],"Interval":1000000000,"Timeout":2000000000},)"
           R"({"Name":"closed","Type":"tcp","Interval":1000000000,"Timeout":1000000000)" +
           restart + "}]";
  };
  REQUIRE(agent.put("/v1/jobs", shop(checks(""))).status == 200);
  REQUIRE(await([&] { return client_status(agent, "shop") == "running"; }));
  const auto alloc = agent.sql("SELECT id FROM allocations WHERE job_id = 'shop'").substr(0, 36);
  const auto results = [&] { return agent.get("/v1/client/allocation/" + alloc + "/checks").body; };
  CHECK(await([&] { return results().find(R"("Status":"success")") != std::string::npos; }));
  CHECK(await([&] { return results().find(R"("Status":"failure")") != std::string::npos; }));
  CHECK(agent.cli({"alloc", "checks", alloc}).out.find("Status of 2 Nomad Service Checks") == 0);
  REQUIRE(agent.put("/v1/jobs", shop(checks(R"(,"CheckRestart":{"Limit":2,"Grace":1000000000})"))).status ==
          200);
  CHECK(await([&] {
    return agent.get("/v1/allocation/" + alloc).body.find("healthcheck: check \\\"closed\\\" unhealthy") !=
           std::string::npos;
  }));
}

// Instead of Envoy a shell script runs as the proxy: it prints its configuration and sends Consul a request
// through the socket that it was given.
TEST_CASE("a service of Consul's mesh has a proxy with a way to Consul, and finds its upstreams",
          "[integration][services][consul][network]") {
  Network network(1);
  if (skipped(network.missing())) return;
  if (skipped(run({"test", "-x", "/usr/sbin/nft"}).code == 0 ? "" : "nft (nftables)")) return;
  Directory data;
  const auto script = data.file("consul", "#!/bin/sh\necho \"made for $5\"\n");
  run({"chmod", "+x", script});
  FakeConsul consul("sesame");
  Agent agent(
      {.arguments = {},
       .config = "bind_addr = \"" + network.address(0) +
                 "\"\nserver {\n  enabled = true\n  bootstrap_expect = 1\n}\nclient {\n  enabled = true\n  "
                 "network_interface = \"eth0\"\n"
                 "  options = { \"driver.raw_exec.enable\" = \"true\" }\n}\n" +
                 consul.config("  grpc_address = \"" + consul.address() + "\"\n"),
       .data_dir = data.path(),
       .ports = {4646, 4647, 4648},
       .host = network.address(0)});
  const std::string path = ::getenv("PATH");
  ::setenv("PATH", (data.path() + ":" + path).c_str(), 1);
  network.on_host(0, [&] {
    consul.start();
    agent.start();
  });
  ::setenv("PATH", path.c_str(), 1);
  REQUIRE(ready(agent));
  const auto ran = agent.cli({"job", "run", "-detach", "-"}, R"(
    job "mesh" {
      group "g" {
        network { mode = "bridge" }
        service {
          name = "page"
          port = "8080"
          connect {
            sidecar_service {
              proxy {
                upstreams {
                  destination_name = "count-api"
                  local_bind_port  = 9090
                }
              }
            }
            sidecar_task {
              driver = "raw_exec"
              config {
                command = "/bin/sh"
                args    = ["-c", "cat $NOMAD_SECRETS_DIR/envoy_bootstrap.json; curl -s -H X-Consul-Token:sesame --unix-socket $NOMAD_ALLOC_DIR/tmp/consul_grpc.sock http://consul/v1/catalog/datacenters; exec sleep 1000"]
              }
              resources { memory = 16 }
            }
          }
        }
        task "main" {
          driver = "raw_exec"
          config {
            command = "/bin/sh"
            args    = ["-c", "echo $NOMAD_UPSTREAM_ADDR_count_api; exec sleep 1000"]
          }
          resources { memory = 16 }
        }
      }
    })");
  INFO(ran.err << ran.out);
  REQUIRE(ran.code == 0);
  const auto logs = [&](const char* task) {
    return agent.cli({"alloc", "logs", newest_alloc(agent, "mesh"), task}).out;
  };
  const bool runs = await([&] { return logs("main") == "127.0.0.1:9090\n"; }, 40s);
  INFO(agent.cli({"job", "status", "mesh"}).out
       << agent.cli({"alloc", "status", newest_alloc(agent, "mesh")}).out);
  REQUIRE(runs);
  const auto id = "_nomad-task-" + newest_alloc(agent, "mesh") + "-group-g-page-8080";
  CHECK(await([&] { return logs("connect-proxy-page") == "made for " + id + "-sidecar-proxy\n[\"dc7\"]"; }));
  std::string services;
  network.on_host(0, [&] { services = consul.services(); });
  CHECK(services.find(R"("LocalServicePort":8080)") != std::string::npos);
  CHECK(agent.cli({"job", "stop", "-detach", "mesh"}).code == 0);
  CHECK(await([&] { return client_status(agent, "mesh") == "complete"; }, 40s));
}
