// SPDX-License-Identifier: MPL-2.0
// What a job's author cannot get from a node, with the real agent and real containers.
#include <catch2/catch.hpp>

#include <filesystem>

#include "tests/integration/harness/back_end.h"
#include "tests/integration/harness/jobs.h"
#include "tests/integration/harness/work.h"

using namespace integration;

TEST_CASE("a container gets no directory of the node through a link that another task has left",
          "[integration][docker][confine]") {
  ON_BOTH_BACK_ENDS(on);
  const DevNode node("", on.config());
  const Directory closed;
  closed.file("key", "only for root");
  const auto first =
      shell_task("first", "docker", "cd /all/main && mv local was && ln -s " + closed.path() + " local",
                 "lifecycle { hook = \"prestart\" }");
  const auto config = first.find("config {") + 8;
  run_job(node.agent, group_job("look", "batch",
                                std::string(first).insert(config, "\nvolumes = [\"..:/all\"]\n") +
                                    shell_task("main", "docker", "cat /local/key")));
  REQUIRE(reaches(node.agent, "look", "failed"));
  CHECK_THAT(alloc_status(node.agent, "look"),
             Catch::Contains("cannot mount a task directory that was replaced"));
}

TEST_CASE("an agent leaves the data directory of HashiCorp Nomad as it is", "[integration][data_dir]") {
  const Directory data;
  std::filesystem::create_directory(data.path() + "/client");
  data.file("client/state.db", std::string(16, '\0') + "\xed\xda\x0c\xed");
  Agent agent({.arguments = {"-dev"},
               .config = sealed_config() + "\nlog_file = \"" + data.path() + "/agent.log\"\n",
               .data_dir = data.path(),
               .ports = {}});
  const auto files = [&] {
    return std::distance(std::filesystem::recursive_directory_iterator(data.path()), {});
  };
  agent.start();
  CHECK(agent.wait() == 1);
  CHECK(agent.says("client/state.db belongs to HashiCorp Nomad"));
  CHECK(files() == 2);
}
