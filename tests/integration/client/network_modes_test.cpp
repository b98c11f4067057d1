// SPDX-License-Identifier: MPL-2.0
// Groups with the network modes "none" and "cni/<name>", on a node that is itself in a test network.
#include <catch2/catch.hpp>

#include <csignal>
#include <filesystem>

#include "tests/integration/harness/jobs.h"
#include "tests/integration/harness/network.h"
#include "tests/integration/harness/work.h"

using namespace integration;

TEST_CASE("a group gets the operator's CNI network, or only a loopback interface",
          "[integration][network][tasks]") {
  Network network(1);
  if (skipped(network.missing())) return;
  if (skipped(std::filesystem::exists("/usr/lib/cni/ptp") ? "" : "CNI plugins (containernetworking-plugins)"))
    return;
  const Directory data, lists;
  lists.file("lab.conflist", R"({"cniVersion": "0.4.0", "name": "lab", "plugins": [
      {"type": "ptp", "ipam": {"type": "host-local", "subnet": "192.0.2.0/24", "routes": [{"dst": "0.0.0.0/0"}],
                               "dataDir": ")" +
                                 lists.path() + R"(/leases"}},
      {"type": "portmap", "capabilities": {"portMappings": true}}]})");
  const auto address = network.address(0);
  Agent agent({.arguments = {"-server", "-bootstrap-expect=1", "-client", "-bind=" + address,
                             "-network-interface=eth0"},
               .config = sealed_config() + "client {\n cni_config_dir = \"" + lists.path() +
                         "\"\n options = {\n \"driver.raw_exec.enable\" = \"true\"\n"
                         " \"driver.allowlist\" = \"raw_exec\"\n}\n}\n",
               .data_dir = data.path(),
               .ports = {},
               .host = address});
  network.on_host(0, [&] { agent.start(); });
  REQUIRE(ready(agent));
  const std::string addresses = "busybox ip -o -4 addr | busybox awk '{ print $2, $4 }'";
  const auto lab = shell_task("t", "raw_exec", addresses + " >index.html; exec busybox httpd -f -p 8080");
  run_job(agent,
          group_job(
              "lab", "service",
              "network {\n mode = \"cni/lab\"\n port \"http\" {\n static = 8099\n to = 8080\n}\n}\n" + lab));
  run_job(agent, group_job("none", "batch",
                           "network { mode = \"none\" }\n" + shell_task("t", "raw_exec", addresses)));
  CHECK(
      agent.cli({"job", "run", "-"}, group_job("other", "batch", "network { mode = \"cni/other\" }\n" + lab))
          .code == 2);

  REQUIRE(reaches(agent, "none", "complete"));
  CHECK(agent.cli({"alloc", "logs", newest_alloc(agent, "none")}).out == "lo 127.0.0.1/8\n");
  std::string page;
  await([&] { return !(page = run({"curl", "-s", "-m", "2", "http://" + address + ":8099/"}).out).empty(); });
  INFO(alloc_status(agent, "lab"));
  CHECK(page == "lo 127.0.0.1/8\neth0 192.0.2.2/24\n");
  const auto lease = lists.path() + "/leases/lab/192.0.2.2";
  CHECK(std::filesystem::exists(lease));

  agent.signal(SIGKILL);
  agent.wait();
  std::filesystem::remove(lists.path() + "/lab.conflist");  // the network is removed as it was made
  network.on_host(0, [&] { agent.start(); });
  REQUIRE(ready(agent));
  REQUIRE(agent.remove("/v1/job/lab").status == 200);
  for (const auto* job : {"lab", "none"})
    CHECK(await([&] { return !std::filesystem::exists("/var/run/netns/" + newest_alloc(agent, job)); }));
  CHECK_FALSE(std::filesystem::exists(lease));
}
