// SPDX-License-Identifier: MPL-2.0
#include "core/model/job/connect/connect.h"

#include <catch2/catch.hpp>

#include "tests/support/builders.h"

using namespace core;
using namespace core::model;
using test::JobBuilder;

namespace {

// A group in a network of its own, with a service that is to have a proxy.
Job mesh_job(const std::string& connect, const std::string& mode = "bridge") {
  auto job = JobBuilder("shop").group("web").task("main").build();
  auto& group = job.groups[0];
  group.networks.emplace_back().mode = mode;
  auto& service = group.services.emplace_back();
  service.name = "count-api";
  service.port_label = "9001";
  service.connect = {connect};
  canonicalize(job, "europe");
  return job;
}

bool faulty(const Job& job, const std::string& words) {
  INFO(multi_error(validate(job)));
  return multi_error(validate(job)).find(words) != std::string::npos;
}

const Task* proxy_in(const Job& job) {
  for (const auto& task : job.groups[0].tasks)
    if (proxied_by(task, job.groups[0]) != nullptr) return &task;
  return nullptr;
}

}  // namespace

TEST_CASE("a service with a sidecar gets a proxy beside the tasks and a port for it", "[model][connect]") {
  const auto job = mesh_job(R"({"SidecarService":{}})");
  CHECK(validate(job).empty());
  const auto* proxy = proxy_in(job);
  REQUIRE(proxy != nullptr);
  CHECK(proxy->name == "connect-proxy-count-api");
  CHECK(proxy->driver == "docker");
  CHECK(proxy->config.at("image").text == R"("${meta.connect.sidecar_image}")");
  CHECK(proxy->lifecycle->hook == LifecycleHook::prestart);
  CHECK(proxy->lifecycle->sidecar);
  CHECK(proxy->resources->cpu == 250);
  CHECK(proxy->resources->memory_mb == 128);
  const auto& ports = job.groups[0].networks[0].dynamic_ports;
  REQUIRE(ports.size() == 1);
  CHECK(ports[0].label == "connect-proxy-count-api");
  CHECK(ports[0].to == -1);
}

TEST_CASE("proxies are added once", "[model][connect]") {
  auto job = mesh_job(R"({"SidecarService":{}})");
  const auto once = job;
  canonicalize(job, "europe");
  CHECK(same_spec(job, once));
}

TEST_CASE("a sidecar_task changes what it names, and has the defaults of a task", "[model][connect]") {
  const auto job = mesh_job(
      R"({"SidecarService":{},"SidecarTask":{"Config":{"image":"mine:1"},"Resources":{"MemoryMB":64},"Env":{"A":"b"}}})");
  const auto* proxy = proxy_in(job);
  REQUIRE(proxy != nullptr);
  CHECK(proxy->config.at("image").text == R"("mine:1")");
  CHECK(proxy->config.contains("args"));
  CHECK(proxy->resources->cpu == 100);
  CHECK(proxy->resources->memory_mb == 64);
  CHECK(proxy->log_config->max_files == 10);
  CHECK(proxy->shutdown_delay == 0s);
  CHECK(proxy->env.at("A") == "b");
}

TEST_CASE("another driver for the proxy has nothing to do with the usual one's image", "[model][connect]") {
  const auto job =
      mesh_job(R"({"SidecarService":{},"SidecarTask":{"Driver":"exec","Config":{"command":"proxy"}}})");
  REQUIRE(proxy_in(job) != nullptr);
  CHECK(proxy_in(job)->config.size() == 1);
}

TEST_CASE("a check that goes around the mesh gets a port that leads to the proxy", "[model][connect]") {
  auto job = mesh_job(R"({"SidecarService":{}})");
  auto& check = job.groups[0].services[0].checks.emplace_back();
  check.name = "alive";
  check.type = "http";
  check.path = "/health";
  check.interval = check.timeout = 2s;
  check.expose = true;
  canonicalize(job, "europe");
  CHECK(validate(job).empty());
  const auto& label = job.groups[0].services[0].checks[0].port_label;
  CHECK(label.starts_with("svc_count_api_ck_"));
  CHECK(job.groups[0].networks[0].dynamic_ports.back().label == label);
}

TEST_CASE("a service may speak Connect by itself, if it is clear which task does", "[model][connect]") {
  auto job = mesh_job(R"({"Native":true})", "host");
  CHECK(validate(job).empty());
  CHECK(proxy_in(job) == nullptr);
  CHECK(is_native(job.groups[0].tasks[0], job.groups[0]));
  job.groups[0].tasks.push_back(job.groups[0].tasks[0]);
  job.groups[0].tasks[1].name = "beside";
  CHECK(faulty(job, "is Connect native and must set task"));
  job.groups[0].services[0].task_name = "beside";
  CHECK(validate(job).empty());
  CHECK_FALSE(is_native(job.groups[0].tasks[0], job.groups[0]));
}

TEST_CASE("a proxy beside a task does not make it unclear which speaks Connect", "[model][connect]") {
  auto job = mesh_job(R"({"SidecarService":{}})");
  auto native = job.groups[0].services[0];
  native.name = "own";
  native.connect = {R"({"Native":true})"};
  job.groups[0].services.push_back(native);
  canonicalize(job, "europe");
  CHECK(validate(job).empty());
  CHECK(is_native(job.groups[0].tasks[0], job.groups[0]));
  CHECK_FALSE(is_native(*proxy_in(job), job.groups[0]));
}

TEST_CASE("exposed paths are read in both spellings", "[model][connect]") {
  const auto path = GENERATE(R"("Expose":{"Paths":[{"Path":"/m","ListenerPort":"e"}]})",
                             R"("ExposeConfig":{"Path":[{"Path":"/m","ListenerPort":"e"}]})");
  const auto job = mesh_job(std::string(R"({"SidecarService":{"Proxy":{)") + path + "}}}");
  const auto sidecar = sidecar_of(job.groups[0].services[0]);
  REQUIRE(sidecar);
  REQUIRE(sidecar->proxy.expose.paths.size() == 1);
  CHECK(sidecar->proxy.expose.paths[0].listener == "e");
}

TEST_CASE("what cannot be in the mesh is refused with the reason", "[model][connect]") {
  CHECK(faulty(mesh_job(R"({"SidecarService":{}})", "host"),
               "needs the group to have a network with mode = \"bridge\", not \"host\""));
  CHECK(faulty(mesh_job(R"({"Gateway":{"Ingress":{}}})"), "requires at least one listener"));
  CHECK(faulty(mesh_job(R"({})"), "must have a sidecar_service"));
  CHECK(faulty(mesh_job(R"({"SidecarService":{"Proxy":{"Upstreams":[{"DestinationName":"db"}]}}})"),
               "upstream \"db\" must have a local_bind_port"));
  CHECK(faulty(
      mesh_job(
          R"({"SidecarService":{"Proxy":{"Upstreams":[{"DestinationName":"a","LocalBindPort":1},{"DestinationName":"b","LocalBindPort":1}]}}})"),
      "has the local_bind_port 1 of another upstream"));
  auto native = mesh_job(R"({"SidecarService":{}})");
  native.groups[0].services[0].provider = "nomad";
  CHECK(faulty(native, "needs provider \"consul\""));
  auto inner = mesh_job(R"({"SidecarService":{}})");
  inner.groups[0].tasks[0].services = {inner.groups[0].services[0]};
  inner.groups[0].services.clear();
  CHECK(faulty(inner, "which only services of a group may have"));
}
