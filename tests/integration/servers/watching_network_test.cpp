// SPDX-License-Identifier: MPL-2.0
// Services, checks, DNS and templates of a client that the network cuts off, while the cluster goes on.
#include <catch2/catch.hpp>

#include "tests/integration/harness/hosted.h"
#include "tests/integration/harness/jobs.h"
#include "tests/integration/harness/watching.h"

using namespace integration;
using namespace integration::watching;
using namespace std::chrono_literals;

namespace {

constexpr int kNear = 3, kFar = 4, kDnsPort = 8600;

struct HostedClient {
  HostedClient(Network& network, int host, const std::string& server)
      : agent({.arguments = {},
               .config = "name = \"c" + std::to_string(host) + "\"\nbind_addr = \"" + network.address(host) +
                         "\"\ndns { enabled = true }\n" + absent_consul() +
                         client_block("  network_interface = \"eth0\"\n  servers = [\"" + server + "\"]\n"),
               .data_dir = data.path(),
               .ports = kUsualPorts,
               .host = network.address(host)}) {
    network.on_host(host, [&] { agent.start(); });
  }
  Directory data;
  Agent agent;
};

std::string on(int host) {
  return "constraint {\n attribute = \"${node.unique.name}\"\n value = \"c" + std::to_string(host) +
         "\"\n }\n";
}

}  // namespace

TEST_CASE("a client that is cut off keeps what it knew, loses its services, and catches up when it is back",
          "[integration][services][dns][template][network]") {
  Network network(5);
  if (skipped(network.missing())) return;
  HostedServers servers(network,
                        {.in_server = "  min_heartbeat_ttl = \"1s\"\n  heartbeat_grace = \"10s\"\n"});
  HostedClient near(network, kNear, servers.rpc(0)), far(network, kFar, servers.rpc(0));
  const auto& cluster = far.agent;
  REQUIRE(ready(cluster, 2));
  const auto db_at = [](const std::string& address) {
    return Job{.id = "db", .in_group = on(kFar) + native("db", address)};
  };
  const auto check = "check {\n type = \"script\"\n command = \"/bin/sh\"\n args = [\"-c\", \"test ! -e " +
                     near.data.path() + "/sick || exit 2\"]\n interval = \"1s\"\n timeout = \"5s\"\n }";
  submit(cluster, db_at("192.0.2.1"));
  submit(cluster, {.id = "plain", .in_group = on(kNear) + native("plain", "192.0.2.20")});
  submit(cluster, {.id = "app",
                   .in_group = on(kNear) + "disconnect {\n lost_after = \"1h\"\n replace = false\n }\n" +
                               native("app", "192.0.2.10", check),
                   .in_task = file("local/db", R"({{ range nomadService "db" }}{{ .Address }}{{ end }})")});
  REQUIRE(await([&] { return client_status(cluster, "app") == "running"; }));
  const auto app = newest_alloc(cluster, "app");
  const auto rendered = [&] {
    return near.agent.get("/v1/client/fs/cat/" + app + "?path=main/local/db").body;
  };
  const auto address_of = [&](int host, const std::string& service) {
    std::string answers;
    network.on_host(host, [&] { answers = resolved(kDnsPort, service + ".service.nomad"); });
    return answers.substr(answers.rfind(' ') + 1);
  };
  const auto knows = [&](const std::string& db) { return rendered() == db && address_of(kNear, "db") == db; };
  const auto checks = "/v1/client/allocation/" + app + "/checks";
  REQUIRE(await([&] { return knows("192.0.2.1\n") && address_of(kFar, "plain") == "192.0.2.20\n"; }));
  REQUIRE(has(near.agent, checks, R"("Status":"success")"));

  network.isolate(kNear);
  submit(cluster, db_at("192.0.2.2"));
  CHECK(await([&] { return address_of(kFar, "db") == "192.0.2.2\n"; }));
  CHECK(await([&] { return cluster.get("/v1/service/plain").body == "[]"; }, 60s));
  CHECK(await([&] { return address_of(kFar, "plain").empty(); }));
  near.data.file("sick", "");
  CHECK(has(near.agent, checks, R"("Status":"failure")"));
  CHECK(knows("192.0.2.1\n"));

  network.heal();
  CHECK(await([&] { return knows("192.0.2.2\n"); }, 90s));
  CHECK(await([&] { return address_of(kFar, "plain") == "192.0.2.20\n"; }, 60s));
  CHECK(has(cluster, "/v1/service/app", app));
  CHECK(newest_alloc(cluster, "app") == app);
  for (const std::string job : {"db", "plain", "app"}) CHECK(cluster.remove("/v1/job/" + job).status == 200);
  for (const std::string job : {"db", "plain", "app"})
    CHECK(await([&] { return client_status(cluster, job) == "complete"; }));
}
