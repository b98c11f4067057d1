// SPDX-License-Identifier: MPL-2.0
// Volumes of a CSI plugin that uses the official gRPC library: csi_plugin.py.
#include <catch2/catch.hpp>

#include <unistd.h>

#include <csignal>
#include <filesystem>
#include <fstream>
#include <iterator>

#include "tests/integration/harness/jobs.h"

using namespace integration;
using namespace std::chrono_literals;

namespace {

std::string missing() {
  if (::geteuid() != 0) return "it takes root to mount";
  return run({"/usr/bin/python3", "-c", "import grpc, google.protobuf"}).code == 0
             ? ""
             : "python3-grpcio is not installed";
}

std::string read(const std::string& path) {
  std::ifstream file(path);
  return {std::istreambuf_iterator<char>(file), {}};
}

struct Storage {
  Directory data, store;
  Agent agent{{.arguments = {"-dev"},
               .config = "plugin \"raw_exec\" {\n  config {\n    enabled = true\n  }\n}\n",
               .data_dir = data.path(),
               .ports = {}}};

  Storage() {
    agent.start();
    REQUIRE(ready(agent));
    submit(
        "job \"plugin\" {\n  group \"g\" {\n    task \"t\" {\n      driver = \"raw_exec\"\n      config {\n"
        "        command = \"/usr/bin/python3\"\n        args = [\"" +
        std::filesystem::absolute("tests/integration/stand_ins/csi_plugin.py").string() + "\", \"" +
        store.path() +
        "\"]\n      }\n      env { NEEDS_ATTACHING = \"1\" }\n"
        "      csi_plugin {\n        id = \"disks\"\n        type = \"monolith\"\n      }\n"
        "      resources {\n        cpu = 20\n        memory = 64\n      }\n    }\n  }\n}\n");
    INFO(agent.log());
    REQUIRE(await([&] {
      return agent.get("/v1/plugin/csi/disks").body.find("\"NodesHealthy\":1") != std::string::npos;
    }));
  }
  ~Storage() {
    if (agent.running()) stop("plugin");
  }
  void submit(const std::string& job) const {
    const auto ran = agent.cli({"job", "run", "-detach", "-"}, job);
    INFO(ran.err << ran.out);
    REQUIRE(ran.code == 0);
  }
  void stop(const std::string& job) const {
    agent.cli({"job", "stop", "-detach", job});
    await([&] { return client_status(agent, job) == "complete"; });
  }
  void put(const std::string& path) const {
    const auto answer = agent.put(path, R"({"Volumes":[{"ID":"data","Name":"disk-1","ExternalID":"disk-1",)"
                                        R"("PluginID":"disks","RequestedCapabilities":[{"AccessMode":)"
                                        R"("single-node-writer","AttachmentMode":"file-system"}]}]})");
    INFO(answer.body << agent.log());
    REQUIRE(answer.status == 200);
  }
  // Runs a job whose task has the volume mounted at /data.
  void use(const std::string& job, const std::string& type, const std::string& script,
           bool read_only = false) {
    submit("job \"" + job + "\" {\n  type = \"" + type +
           "\"\n  group \"g\" {\n    restart {\n      attempts = 0\n      mode = \"fail\"\n    }\n"
           "    volume \"v\" {\n      type = \"csi\"\n      source = \"data\"\n      read_only = " +
           (read_only ? "true" : "false") +
           "\n      access_mode = \"single-node-writer\"\n      attachment_mode = \"file-system\"\n    }\n"
           "    task \"t\" {\n      driver = \"exec\"\n      config {\n        command = \"/bin/sh\"\n"
           "        args = [\"-c\", \"" +
           script +
           "\"]\n      }\n      volume_mount {\n        volume = \"v\"\n        destination = \"/data\"\n    "
           "  }\n"
           "      resources {\n        cpu = 20\n        memory = 32\n      }\n    }\n  }\n}\n");
  }
  std::string calls() const { return read(store.path() + "/calls"); }
  bool mounted() const {
    return read("/proc/self/mountinfo").find(data.path() + "/client/csi/node") != std::string::npos;
  }
  std::string story(const std::string& job) const {
    return agent.cli({"alloc", "status", newest_alloc(agent, job)}).out + agent.log();
  }
};

}  // namespace

TEST_CASE("a job writes to a volume of a plugin and another one reads it", "[integration][csi]") {
  if (skipped(missing())) return;
  Storage storage;
  storage.put("/v1/volume/csi/data/create");
  storage.use("writer", "batch", "echo kept >/data/word");
  REQUIRE(await([&] { return client_status(storage.agent, "writer") != "pending"; }));
  INFO(storage.story("writer"));
  REQUIRE(await([&] { return client_status(storage.agent, "writer") == "complete"; }));
  CHECK(read(storage.store.path() + "/volumes/disk-1/word") == "kept\n");
  storage.use("reader", "batch", "cat /data/word; ! touch /data/word", true);
  REQUIRE(await([&] { return client_status(storage.agent, "reader") == "complete"; }));
  CHECK(storage.agent.cli({"alloc", "logs", newest_alloc(storage.agent, "reader")}).out == "kept\n");
  REQUIRE(await([&] { return !storage.mounted(); }));
  REQUIRE(await([&] {
    return storage.calls().ends_with(
        "NodeUnpublishVolume disk-1\nNodeUnstageVolume disk-1\n"
        "ControllerUnpublishVolume disk-1\n");
  }));
}

TEST_CASE("a volume survives the agent that mounted it, and goes with its job", "[integration][csi]") {
  if (skipped(missing())) return;
  Storage storage;
  storage.put("/v1/volume/csi/data/create");
  storage.use("holder", "service", "echo $$ >/data/pid; exec sleep 1000");
  REQUIRE(await([&] { return client_status(storage.agent, "holder") == "running"; }));
  REQUIRE(await([&] { return storage.mounted(); }));
  const auto before = storage.calls();
  storage.agent.signal(SIGKILL);
  storage.agent.wait();
  storage.agent.start();
  REQUIRE(ready(storage.agent));
  REQUIRE(await([&] { return client_status(storage.agent, "holder") == "running"; }));
  CHECK(storage.calls().find("NodePublishVolume", before.size()) == std::string::npos);
  CHECK(storage.mounted());
  storage.stop("holder");
  REQUIRE(await([&] { return !storage.mounted(); }));
}
