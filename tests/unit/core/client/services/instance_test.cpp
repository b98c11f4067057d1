// SPDX-License-Identifier: MPL-2.0
#include <catch2/catch.hpp>

#include "core/client/services/instance.h"
#include "core/model/job/service.h"
#include "tests/support/builders.h"

using namespace core::client;
using namespace core::client::services;
using core::model::Service;

namespace {

core::model::NetworkResource network(const std::string& ip, const std::string& label, std::int64_t value,
                                     std::int64_t to = 0) {
  core::model::NetworkResource out;
  out.ip = ip;
  out.dynamic_ports = {{label, value, to, "default"}};
  return out;
}

core::model::Allocation allocation() {
  const auto job = test::JobBuilder("shop").group("web").task("main").share();
  auto out = test::AllocBuilder(job, test::NodeBuilder(1).share()).id("a1").build();
  out.shared.change([](auto& shared) { shared.networks = {network("10.0.0.5", "http", 21000, 80)}; });
  out.task_resources.change(
      [](auto& tasks) { tasks["main"].networks = {network("10.0.0.5", "admin", 22000)}; });
  return out;
}

Service service(const std::string& port = "http") {
  Service out;
  out.name = "page";
  out.port_label = port;
  out.address_mode = "auto";
  return out;
}

core::model::ServiceCheck check(const std::string& type) {
  core::model::ServiceCheck out;
  out.name = "alive";
  out.type = type;
  out.path = "/health";
  out.interval = std::chrono::seconds(10);
  out.timeout = std::chrono::seconds(2);
  return out;
}

struct Asked {
  core::model::Allocation alloc = allocation();
  std::string task = "main";
  Places places{.node = "10.0.0.5", .task = std::nullopt, .group = {}};
  bool canary = false;

  core::Result<Instance> operator()(const Service& wanted) const {
    const auto replace = [](std::string_view text) {
      return text == "${NOMAD_ALLOC_INDEX}" ? std::string("0") : std::string(text);
    };
    return instance(wanted,
                    {.alloc = alloc, .task = task, .replace = replace, .places = places, .canary = canary});
  }
};

}  // namespace

TEST_CASE("a service is found at its port of the node", "[services]") {
  const auto found = Asked{}(service(GENERATE("http", "admin")));
  REQUIRE(found.ok());
  CHECK(found->address == "10.0.0.5");
  CHECK((found->port == 21000 || found->port == 22000));
}

TEST_CASE("a service's id names its allocation, its owner, itself and its port", "[services]") {
  CHECK(Asked{}(service())->id == "_nomad-task-a1-main-page-http");
  CHECK(Asked{.task = ""}(service())->id == "_nomad-task-a1-group-web-page-http");
}

TEST_CASE("a number for a port is one of the node, whose address Consul knows", "[services]") {
  const auto found = Asked{}(service("8080"));
  REQUIRE(found.ok());
  CHECK(found->address.empty());
  CHECK(found->port == 8080);
}

TEST_CASE("an unknown port is named in the error", "[services]") {
  const auto found = Asked{}(service("nowhere"));
  REQUIRE_FALSE(found.ok());
  CHECK(found.error().detail == "the group and task define no port \"nowhere\"");
}

TEST_CASE("a task with an address that is advertised is found there, at its port inside", "[services]") {
  Asked asked;
  asked.places.task = TaskAddress{.ip = "172.17.0.2", .advertised = true};
  CHECK(asked(service())->address == "172.17.0.2");
  CHECK(asked(service())->port == 80);
  auto by_host = service();
  by_host.address_mode = "host";
  CHECK(asked(by_host)->port == 21000);
}

TEST_CASE("an address mode that the task cannot serve is refused with the reason", "[services]") {
  auto wanted = service();
  wanted.address_mode = GENERATE("driver", "alloc");
  const auto found = Asked{}(wanted);
  REQUIRE_FALSE(found.ok());
  CHECK(found.error().detail.find(wanted.address_mode) != std::string::npos);
  Asked asked;
  asked.places.task = TaskAddress{.ip = "172.17.0.2"};
  asked.places.group = "172.17.0.2";
  CHECK(asked(wanted)->port == 80);
}

TEST_CASE("an address that the job names stands instead of the node's, also for its checks", "[services]") {
  auto wanted = service();
  wanted.address = "shop.example.com";
  wanted.checks = {check("tcp")};
  const auto found = Asked{}(wanted);
  REQUIRE(found.ok());
  CHECK(found->address == "shop.example.com");
  CHECK(found->port == 21000);
  CHECK(found->checks[0].host == "shop.example.com");
}

TEST_CASE("canaries carry tags and metadata of their own, if they have any", "[services]") {
  auto wanted = service();
  wanted.tags = {"live", "${NOMAD_ALLOC_INDEX}"};
  wanted.meta = {{"stage", "live"}};
  CHECK(Asked{.canary = true}(wanted)->tags == std::vector<std::string>{"live", "0"});
  wanted.canary_tags = {"trial"};
  wanted.canary_meta = {{"stage", "trial"}};
  CHECK(Asked{.canary = true}(wanted)->tags == std::vector<std::string>{"trial"});
  CHECK(Asked{.canary = true}(wanted)->meta.at("stage") == "trial");
  CHECK(Asked{}(wanted)->meta.at("stage") == "live");
}

TEST_CASE("a check keeps its id until something of what is checked changes", "[services]") {
  auto wanted = service();
  wanted.checks = {check("http")};
  const auto before = Asked{}(wanted)->checks[0];
  CHECK(before.host == "10.0.0.5");
  CHECK(before.port == 21000);
  wanted.tags = {"new"};
  wanted.checks[0].check_restart = {R"({"Limit":3,"Grace":5000000000})"};
  const auto same = Asked{}(wanted)->checks[0];
  CHECK(same.id == before.id);
  CHECK(same.restart == core::model::CheckRestart{.limit = 3, .grace = std::chrono::seconds(5)});
  wanted.checks[0].path = "/ready";
  CHECK(Asked{}(wanted)->checks[0].id != before.id);
}

TEST_CASE("a check needs a port, unless it is a script", "[services]") {
  auto wanted = service("");
  wanted.checks = {check("tcp")};
  CHECK_FALSE(Asked{}(wanted).ok());
  wanted.checks = {check("script")};
  CHECK(Asked{}(wanted)->checks[0].as.task_name == "main");
}

TEST_CASE("a routed port to which no check connects gets a check", "[services]") {
  const auto checked = [](const Service& wanted) {
    std::string out;
    for (const auto& one : Asked()(wanted).value().port_checks.value_or(std::vector<Check>()))
      out += one.host + ":" + std::to_string(one.port) + (one.once ? " once" : "");
    return out;
  };
  auto site = service();
  CHECK(checked(site).empty());
  site.ingress = {{.host = "shop.example.com"}};
  site.checks = {check("script"), check("http")};
  CHECK(checked(site).empty());
  site.checks[1].port_label = "admin";
  CHECK(checked(site) == "10.0.0.5:21000");
  site.ingress[0].redirect = "www.example.com";
  CHECK(checked(site).empty());
  site.ingress = {{.tcp_port = 3306}};
  CHECK(checked(site) == "10.0.0.5:21000 once");

  auto tagged = service("admin");
  tagged.tags = {"traefik.enable=true", "traefik.udp.routers.a.entrypoints=dns"};
  CHECK(checked(tagged).empty());
  tagged.tags[1] = "traefik.http.routers.a.rule=Host(`a`)";
  CHECK(checked(tagged) == "10.0.0.5:22000");
  tagged.tags.push_back("traefik.http.services.a.loadbalancer.server.port=80");
  CHECK(checked(tagged) == "10.0.0.5:21000");
  tagged.tags.back() = "traefik.http.services.a.loadbalancer.server.port=22";
  CHECK(checked(tagged).empty());
}
