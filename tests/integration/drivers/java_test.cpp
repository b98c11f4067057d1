// SPDX-License-Identifier: MPL-2.0
// Tasks with the java driver, and Debian's Java.
#include <catch2/catch.hpp>

#include <cstdlib>

#include "tests/integration/harness/jobs.h"
#include "tests/integration/harness/runtimes.h"

using namespace integration;

TEST_CASE("a java task runs a class of the node's Java, and says how it ended", "[integration][java]") {
  if (skipped(without_java())) return;
  Directory data;
  Agent agent({.arguments = {"-dev"}, .config = "", .data_dir = data.path(), .ports = {}});
  agent.start();
  REQUIRE(ready(agent));
  const auto ran = agent.cli({"job", "run", "-detach", "-"}, R"(
    job "keys" {
      type = "batch"
      group "g" {
        task "t" {
          driver = "java"
          config {
            class       = "sun.security.tools.keytool.Main"
            jvm_options = ["-Xmx64m"]
            args        = ["-genkeypair", "-alias", "a", "-dname", "cn=${NOMAD_JOB_NAME}", "-keyalg", "EC", "-storepass", "secret", "-keystore", "${NOMAD_ALLOC_DIR}/keys"]
          }
          resources { memory = 512 }
        }
      }
    })");
  INFO(ran.err << ran.out);
  REQUIRE(ran.code == 0);
  CHECK(await([&] { return client_status(agent, "keys") == "complete"; }));
  CHECK(agent.cli({"alloc", "fs", newest_alloc(agent, "keys"), "alloc/keys"}).out.size() > 100);
}

TEST_CASE("who runs a java job on a node without Java is told why it finds no place", "[integration][java]") {
  Directory data;
  Agent agent({.arguments = {"-dev", "-node=bare"}, .config = "", .data_dir = data.path(), .ports = {}});
  const std::string path = std::getenv("PATH");
  ::setenv("PATH", data.path().c_str(), 1);
  agent.start();
  ::setenv("PATH", path.c_str(), 1);
  REQUIRE(ready(agent));
  const auto ran = agent.cli({"job", "run", "-"}, R"(
    job "tool" {
      task "t" {
        driver = "java"
        config { jar_path = "local/tool.jar" }
      }
    })");
  CHECK(ran.code == 2);
  CHECK_THAT(ran.out, Catch::Contains(R"(Would help: a node with the driver "java" )"
                                      R"((on node "bare": the program "java" was not found on this node))"));
}
