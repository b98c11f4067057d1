// SPDX-License-Identifier: MPL-2.0
#include "core/client/services/mesh.h"

#include <catch2/catch.hpp>

#include "core/client/services/consul_messages.h"
#include "core/client/services/gateway.h"
#include "core/client/services/transparent_proxy.h"
#include "core/model/job/connect/connect.h"
#include "tests/support/builders.h"

using namespace core::client::services;

namespace {

core::model::Allocation allocation() {
  const auto job = test::JobBuilder("shop").group("web").task("main").share();
  auto out = test::AllocBuilder(job, test::NodeBuilder(1).share()).id("a1").build();
  core::model::NetworkResource network;
  network.ip = "10.0.0.5";
  network.dynamic_ports = {{"connect-proxy-page", 21000, -1, "default"},
                           {"http", 22000, 80, "default"},
                           {"health", 23000, -1, "default"}};
  out.shared.change([&](auto& shared) { shared.networks.push_back(network); });
  return out;
}

core::model::Service service(const std::string& sidecar, const std::string& port = "http") {
  core::model::Service out;
  out.name = "page";
  out.port_label = port;
  out.connect = {R"({"SidecarService":)" + sidecar + "}"};
  return out;
}

// What Consul is told, as text.
std::string told(const core::model::Service& wanted) {
  const auto alloc = allocation();
  const auto made = instance(
      wanted,
      {.alloc = alloc,
       .task = "",
       .replace = [](std::string_view text) { return std::string(text == "${P}" ? "0.0.0.0:9102" : text); },
       .places = {.node = "10.0.0.5", .task = std::nullopt, .group = {}}});
  REQUIRE(made.ok());
  return encode_instance(*made, {"n1"});
}

bool says(const std::string& text, const std::string& part) {
  INFO(text);
  return text.find(part) != std::string::npos;
}

}  // namespace

TEST_CASE("Consul is told where a service's proxy listens, and where it finds the service",
          "[services][mesh]") {
  const auto text = told(service("{}"));
  CHECK(says(
      text,
      R"("Connect":{"SidecarService":{"Address":"10.0.0.5","Port":21000,"Proxy":{"LocalServicePort":80,"Config":{"bind_address":"0.0.0.0","bind_port":21000,)"));
  CHECK(says(text, R"("envoy_stats_tags":["nomad.alloc_id=a1",)"));
  CHECK(says(text, R"("AliasService":"_nomad-task-a1-group-web-page-http")"));
  CHECK(says(text, R"("TCP":"10.0.0.5:21000")"));
  CHECK(says(told(service("{}", "9001")), R"("LocalServicePort":9001)"));
}

TEST_CASE("a proxy's upstreams and its own settings reach Consul", "[services][mesh]") {
  const auto text = told(service(
      R"({"Proxy":{"Config":{"envoy_prometheus_bind_addr":"${P}"},"Upstreams":[{"DestinationName":"db","LocalBindPort":5432,"Datacenter":"dc2"}]}})"));
  CHECK(says(text, R"("envoy_prometheus_bind_addr":"0.0.0.0:9102")"));
  CHECK(says(text, R"("Upstreams":[{"DestinationName":"db","Datacenter":"dc2","LocalBindPort":5432}])"));
}

TEST_CASE("an exposed check is a path that the proxy lets in at the check's port", "[services][mesh]") {
  auto wanted = service("{}");
  auto& check = wanted.checks.emplace_back();
  check.name = "alive";
  check.type = "http";
  check.path = "/health";
  check.port_label = "health";
  check.interval = check.timeout = std::chrono::seconds(2);
  check.expose = true;
  CHECK(says(
      told(wanted),
      R"("Expose":{"Paths":[{"Path":"/health","Protocol":"http","LocalPathPort":80,"ListenerPort":23000}]})"));
}

TEST_CASE("a service outside the mesh says nothing of it", "[services][mesh]") {
  auto wanted = service("{}");
  wanted.connect = {};
  CHECK_FALSE(says(told(wanted), "Connect"));
}

TEST_CASE("a gateway is registered with its kind, and its routes become a config entry", "[services][mesh]") {
  auto wanted = service("null");
  wanted.connect = {
      R"({"Gateway":{"Ingress":{"Listeners":[{"Port":8080,"Services":[{"Name":"shop","Hosts":null}]}]}}})"};
  const auto text = told(wanted);
  CHECK(says(text, R"("Kind":"ingress-gateway")"));
  CHECK(says(text, R"("connect_timeout_ms":5000)"));
  const auto gateway = core::model::gateway_of(wanted);
  REQUIRE(gateway);
  CHECK(
      config_entry("door", *gateway).text ==
      R"({"Kind":"ingress-gateway","Listeners":[{"Port":8080,"Protocol":"tcp","Services":[{"Name":"shop"}]}],"Name":"door"})");
}

TEST_CASE("a transparent proxy takes all traffic but that of excluded ports", "[services][mesh]") {
  auto alloc = allocation();
  const auto node = test::NodeBuilder(1)
                        .attribute("unique.consul.dns.addr", "10.0.0.5")
                        .attribute("consul.dns.port", "8600")
                        .build();
  CHECK_FALSE(traffic_redirect(alloc, node));
  auto job = *alloc.job;
  job.groups[0].services = {service(R"({"Proxy":{"TransparentProxy":{"ExcludeInboundPorts":["http"]}}})")};
  alloc.job = std::make_shared<const core::model::Job>(job);
  const auto rules = traffic_redirect(alloc, node);
  REQUIRE(rules);
  CHECK(rules->inbound_port == 21000);
  CHECK(rules->exclude_inbound_ports == std::vector<std::string>{"80"});
  CHECK(rules->proxy_uid == "101");
  CHECK(rules->dns_port == 8600);
}
