// SPDX-License-Identifier: MPL-2.0
// An agent on a host whose name server does not answer: pending lookups delay neither its work nor its exit.
#include <catch2/catch.hpp>

#include <sched.h>
#include <sys/mount.h>

#include <chrono>
#include <csignal>
#include <filesystem>
#include <thread>

#include "net/uv/loop.h"
#include "net/uv/udp.h"
#include "tests/integration/harness/cluster.h"
#include "tests/integration/harness/hosted.h"

using namespace integration;

namespace {

const std::string kResolverFile = "/etc/resolv.conf";

// Starts the agent with another /etc/resolv.conf, in a separate mount namespace. This happens on its own
// thread, because unshare() affects only the calling thread.
bool start_with_resolver(Agent& agent, const std::string& file) {
  bool mounted = false;
  std::thread([&] {
    const auto own = std::filesystem::canonical(kResolverFile).string();
    mounted = ::unshare(CLONE_NEWNS) == 0 &&
              ::mount("none", "/", nullptr, MS_REC | MS_PRIVATE, nullptr) == 0 &&
              ::mount(file.c_str(), own.c_str(), nullptr, MS_BIND, nullptr) == 0;
    if (mounted) agent.start();
  }).join();
  return mounted;
}

}  // namespace

TEST_CASE("an agent ends within 3 s though a name server keeps silent", "[integration][resolver][network]") {
  Network network(1);
  if (skipped(network.missing()) ||
      skipped(std::filesystem::exists(kResolverFile) ? "" : "no " + kResolverFile))
    return;
  const auto router = network.address(0).substr(0, network.address(0).rfind('.')) + ".1";
  // A name server that receives requests but never answers.
  net::uv::Loop loop;
  const auto name_server =
      net::uv::UdpSocket::bind(loop, {router, 53}, [](core::ByteView, const net::uv::Address&) {});
  REQUIRE(name_server.ok());
  Directory data;
  const auto file = data.file("resolv.conf", "nameserver " + router + "\n");
  Agent agent({.arguments = {},
               .config =
                   "bind_addr = \"0.0.0.0\"\ntelemetry {\n  statsd_address = \"statsd.example.test:8125\"\n  "
                   "statsite_address = \"statsite.example.test:8125\"\n}\n"
                   "server {\n  enabled = true\n  bootstrap_expect = 1\n  server_join { retry_join = "
                   "[\"other.example.test\"] }\n}\n",
               .data_dir = data.path(),
               .ports = kUsualPorts,
               .host = network.address(0)});
  bool started = false;
  network.on_host(0, [&] { started = start_with_resolver(agent, file); });
  if (skipped(started ? "" : "no mounts of its own can be made")) return;
  REQUIRE(await([&] { return agent.get("/v1/status/leader").body.find(':') != std::string::npos; }));
  const auto asked = std::chrono::steady_clock::now();
  agent.signal(SIGTERM);
  agent.wait();
  CHECK(std::chrono::steady_clock::now() - asked < std::chrono::seconds(3));
}
