// SPDX-License-Identifier: MPL-2.0
#include "core/client/services/mesh.h"

#include <catch2/catch.hpp>

#include "core/client/services/consul_messages.h"
#include "core/model/job/connect.h"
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
      R"("Connect":{"SidecarService":{"Address":"10.0.0.5","Port":21000,"Proxy":{"LocalServicePort":80,"Config":{"bind_address":"0.0.0.0","bind_port":21000}})"));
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
