// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/java.h"

#include <catch2/catch.hpp>

#include "net/uv/worker.h"
#include "tests/support/skip.h"
#include "tests/unit/agent/client/rig.h"

using namespace test;

namespace {

struct JavaRig : Rig {
  Java driver{t.loop, launcher, {}};
  JavaRig() {
    own_root = true;
    task.resources->cpu = 500;
    task.resources->memory_mb = 512;
  }
  bool works() {
    net::uv::Worker worker(t.loop, {});
    REQUIRE(driver.probe(worker, [this] { t.stop(); }));
    t.run();
    const auto info = driver.fingerprint();
    if (!info.detected) test::skip("the java driver is not available here: " + info.health_description);
    return info.detected;
  }
};

}  // namespace

TEST_CASE("what java says of itself is read whatever stands before it", "[driver][java]") {
  const auto java = parse_java_version(
      "Picked up JAVA_TOOL_OPTIONS: -Xmx1g\nopenjdk version \"17.0.9\" 2023-10-17\nOpenJDK Runtime "
      "Environment (build "
      "17.0.9+9)\n"
      "OpenJDK 64-Bit Server VM (build 17.0.9+9, mixed mode, sharing)\n");
  REQUIRE(java.ok());
  CHECK(java->version == "17.0.9");
  CHECK(java->runtime == "OpenJDK Runtime Environment (build 17.0.9+9)");
  CHECK(java->vm == "OpenJDK 64-Bit Server VM (build 17.0.9+9, mixed mode, sharing)");
  CHECK_FALSE(parse_java_version("java: command not found").ok());
}

TEST_CASE("a class runs with its options and arguments, isolated as exec's tasks are", "[driver][java]") {
  JavaRig rig;
  if (!rig.works()) return;
  rig.task.config = {{"class", {"\"sun.security.tools.keytool.Main\""}},
                     {"jvm_options", {R"(["-Xmx64m", "-Dnomad.test=1"])"}},
                     {"args", {R"(["-genkeypair", "-help"])"}}};
  const auto task = rig.driver.start(rig.spec(), rig.tell());
  CHECK(rig.await<cc::TaskExited>().result.exit_code == 0);
  CHECK((rig.file("alloc/logs/main.stdout.0") + rig.file("alloc/logs/main.stderr.0")).find("-keyalg") !=
        std::string::npos);
}

TEST_CASE("a java task without anything to run, or with unknown options, is refused", "[driver][java]") {
  JavaRig rig;
  if (!rig.works()) return;
  SECTION("nothing to run") {
    rig.task.config = {{"args", {R"(["a"])"}}};
    const auto task = rig.driver.start(rig.spec(), rig.tell());
    CHECK(rig.await<cc::TaskStartFailed>().error.detail == "jar_path or class must be specified");
  }
  SECTION("an unknown option") {
    rig.task.config = {{"class", {"\"Main\""}}, {"command", {"\"java\""}}};
    const auto task = rig.driver.start(rig.spec(), rig.tell());
    CHECK(rig.await<cc::TaskStartFailed>().error.detail.find("unknown option \"command\"") !=
          std::string::npos);
  }
}
