// SPDX-License-Identifier: MPL-2.0
// Host volumes that are made by command, on real agents.
#include <catch2/catch.hpp>

#include <sys/stat.h>
#include <unistd.h>

#include <csignal>
#include <fstream>
#include <regex>

#include "tests/integration/harness/cluster.h"
#include "tests/integration/harness/jobs.h"

using namespace integration;

namespace {

constexpr const char* kVolume = R"(
name      = "data"
type      = "host"
plugin_id = "mkdir"
capability {
  access_mode     = "single-node-single-writer"
  attachment_mode = "file-system"
}
parameters { mode = "0777" }
)";

// Appends a line to a file in the volume, and runs until it is stopped.
constexpr const char* kWriter = R"(
job "writer" {
  group "writer" {
    volume "data" {
      type        = "host"
      source      = "data"
      access_mode = "single-node-single-writer"
      sticky      = true
    }
    task "write" {
      driver = "exec"
      config {
        command = "/bin/sh"
        args    = ["-c", "echo line >> /data/lines; exec sleep 600"]
      }
      volume_mount {
        volume      = "data"
        destination = "/data"
      }
      resources { memory = 16 }
    }
  }
}
)";

std::string config_of(const Directory& data, int consul) {
  return "consul { address = \"127.0.0.1:" + std::to_string(consul) + "\" }\n" +
         "client {\n  host_volume_plugin_dir = \"" + data.path() +
         "/plugins\"\n  options = { \"driver.denylist\" = \"docker,podman\" }\n}\n";
}

std::string id_in(const std::string& text) {
  std::smatch found;
  return std::regex_search(text, found, std::regex("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}")) ? found.str()
                                                                                                 : "";
}

std::string text_of(const std::string& file) {
  std::ifstream in(file);
  return {std::istreambuf_iterator<char>(in), {}};
}

void put_plugin(const Directory& data, const std::string& name, const std::string& script) {
  (void)::mkdir((data.path() + "/plugins").c_str(), 0755);
  const auto file = data.file("plugins/" + name, "#!/bin/sh\n" + script);
  REQUIRE(::chmod(file.c_str(), 0755) == 0);
}

}  // namespace

TEST_CASE("host volumes are made, written to, kept over a restart, and deleted when unused", "[volumes]") {
  if (skipped(::geteuid() == 0 ? "" : "only root can run tasks with volumes")) return;
  Directory data;
  Agent agent({.arguments = {"-dev"},
               .config = config_of(data, free_ports().http),
               .data_dir = data.path() + "/agent",
               .ports = {}});
  agent.start();
  REQUIRE(ready(agent));
  const auto made = agent.cli({"volume", "create", data.file("volume.hcl", kVolume)});
  INFO(made.err);
  REQUIRE(made.code == 0);
  const auto id = id_in(made.out);
  CHECK(made.out ==
        "==> Created host volume data with ID " + id + "\n    Volume \"" + id.substr(0, 8) + "\" ready\n");
  const auto lines = data.path() + "/agent/host_volumes/" + id + "/lines";

  const auto started = agent.cli({"job", "run", "-detach", data.file("writer.nomad", kWriter)});
  INFO(started.err);
  REQUIRE(started.code == 0);
  REQUIRE(await([&] { return text_of(lines) == "line\n"; }));
  const auto alloc = newest_alloc(agent, "writer");

  agent.signal(SIGKILL);
  agent.wait();
  agent.start();
  REQUIRE(ready(agent));
  CHECK(agent.cli({"volume", "status", id}).out.find("= ready") != std::string::npos);
  const auto refused = agent.cli({"volume", "delete", "-type", "host", id});
  CHECK(refused.code == 1);
  CHECK(refused.err.find("in use by allocations: [" + alloc + "]") != std::string::npos);

  // The replacement of an allocation gets the same volume, with its data.
  REQUIRE(agent.cli({"alloc", "stop", "-detach", alloc}).code == 0);
  REQUIRE(await([&] { return text_of(lines) == "line\nline\n"; }));
  CHECK(agent.cli({"volume", "claim", "list"}).out.find("writer") != std::string::npos);

  REQUIRE(agent.cli({"job", "stop", "-purge", "-detach", "writer"}).code == 0);
  REQUIRE(await([&] { return agent.cli({"volume", "delete", "-type", "host", id}).code == 0; }));
  CHECK(::access((data.path() + "/agent/host_volumes/" + id).c_str(), F_OK) != 0);
  CHECK(agent.get("/v1/volumes?type=host").body == "[]");
  CHECK(agent.get("/v1/volumes/claims").body == "[]");
}

TEST_CASE("a host volume that cannot be made is refused in one sentence, and leaves nothing", "[volumes]") {
  Directory data;
  put_plugin(data, "full", R"(
[ "$1" = fingerprint ] && echo '{"version": "1"}' && exit
echo '{"error": "the disk is full"}'
exit 1)");
  Agent agent({.arguments = {"-dev"},
               .config = config_of(data, free_ports().http),
               .data_dir = data.path() + "/agent",
               .ports = {}});
  agent.start();
  REQUIRE(ready(agent));
  const auto refused = [&](const std::string& rest) {
    const auto file = data.file("volume.hcl", "name = \"data\"\ntype = \"host\"\n" + rest);
    const auto said = agent.cli({"volume", "create", file});
    CHECK(said.code == 1);
    return said.err;
  };
  CHECK_THAT(refused("plugin_id = \"lvm\""), Catch::Contains("1 without the plugin \"lvm\""));
  CHECK_THAT(refused("plugin_id = \"../full\""), Catch::Contains("invalid plugin ID \"../full\""));
  CHECK_THAT(refused("plugin_id = \"full\""),
             Catch::Contains("host volume plugin \"full\": the disk is full"));
  CHECK_THAT(refused("plugin_id = \"mkdir\"\nnode_pool = \"big\""),
             Catch::Contains("1 not in node pool \"big\""));
  CHECK_THAT(refused("plugin_id = \"mkdir\"\nparameters { mode = \"rwx\" }"),
             Catch::Contains("\"rwx\" is not an octal mode"));
  CHECK(agent.get("/v1/volumes?type=host").body == "[]");
}
