// SPDX-License-Identifier: MPL-2.0
// A jar as a task, on a node that says which Java it has.
#include <catch2/catch.hpp>

#include <filesystem>

#include "tests/integration/harness/jobs.h"
#include "tests/integration/harness/runtimes.h"
#include "tests/integration/harness/work.h"

using namespace integration;

namespace {

// It prints its first argument, the property "mood", and the version of Java.
std::string greeter_jar() {
  const Directory work;
  const auto main = work.file("Greeter.class", java_class("Greeter", R"(
    public class Greeter {
      public static void main(String[] words) {
        System.out.print(String.join(" ", words[0], System.getProperty("mood"), System.getProperty("java.version")));
      }
    })"));
  std::filesystem::create_directory(work.path() + "/META-INF");
  work.file("META-INF/MANIFEST.MF", "Manifest-Version: 1.0\nMain-Class: Greeter\n");
  const auto jar = work.path() + "/greeter.jar";
  REQUIRE(run({"python3", "-m", "zipfile", "-c", jar, work.path() + "/META-INF", main}).code == 0);
  return text_of_file(jar);
}

}  // namespace

TEST_CASE("a jar runs with its options and arguments, in the Java whose version the node names",
          "[integration][java]") {
  if (skipped(without_java())) return;
  const Directory data;
  Agent agent({.arguments = {"-dev"}, .config = "", .data_dir = data.path(), .ports = {}});
  agent.start();
  REQUIRE(ready(agent));
  if (skipped(isolation_missing(agent))) return;
  run_job(agent, group_job("jar", "batch", "task \"t\" {\n" + local_file("greeter.jar", greeter_jar()) + R"(
    driver = "java"
    config {
      jar_path    = "local/greeter.jar"
      jvm_options = ["-Xint", "-Xmx16m", "-Dmood=glad"]
      args        = ["hello"]
    }
    resources { memory = 128 }
  })"));
  const bool complete = reaches(agent, "jar", "complete");
  INFO(alloc_status(agent, "jar"));
  REQUIRE(complete);
  const auto node = core::json::parse(agent.get("/v1/node/" + node_id_of(agent)).body);
  REQUIRE(node.ok());
  const std::string version(node->root().find("Attributes").value.find("driver.java.version").value.string());
  CHECK(agent.cli({"alloc", "logs", newest_alloc(agent, "jar")}).out == "hello glad " + version);
}
