// SPDX-License-Identifier: MPL-2.0
#include "agent/client/drivers/docker/policy.h"

#include <catch2/catch.hpp>

#include "core/model/job/properties.h"
#include "tests/unit/agent/client/rig.h"

using namespace test;
using namespace agent::client::docker;

namespace {

struct PolicyRig : Rig {
  PolicyRig() {
    REQUIRE(posix::replace_file(outside.path(), "logins.json", R"({"auths":"secret"})", false).ok());
  }
  void link(const std::string& name, const std::string& to) const {
    REQUIRE(::symlink(to.c_str(), (dir / name).c_str()) == 0);
  }
  TempDir outside;
  TaskDirs dirs = spec().dirs;
};

}  // namespace

TEST_CASE("a container mounts only what resolves into its allocation", "[driver][docker][confine]") {
  const PolicyRig rig;
  rig.link("main/local/out", rig.outside.path());
  rig.link("main/local/shared", rig.dir / "alloc");
  for (const std::string path :
       {"local/out", "/local/out/new", "local/out/..", "../..", "local/new/../../../.."}) {
    CAPTURE(path);
    CHECK_FALSE(own_source(path, rig.dirs, true).ok());
  }
  CHECK(posix::list(rig.outside.path()).size() == 1);
  CHECK(own_source("..", rig.dirs, false).ok());
  CHECK_FALSE(own_source("local/shared/new", rig.dirs, false).ok());
  CHECK(own_source("local/shared/new", rig.dirs, true)->ends_with("/alloc/new"));
}

TEST_CASE("no container is created while a link is in place of one of its directories",
          "[driver][docker][confine]") {
  PolicyRig rig;
  const std::string name = GENERATE("main", "main/local", "main/secrets", "alloc");
  REQUIRE(::rename((rig.dir / name).c_str(), (rig.outside / "moved").c_str()) == 0);
  rig.link(name, rig.outside / "moved");
  Pins pins(rig.dirs.alloc(), "main");
  const auto body = container_spec(rig.spec(), {}, {}, pins);
  REQUIRE_FALSE(body.ok());
  CHECK_THAT(body.error().detail, Catch::StartsWith("cannot mount a task directory that was replaced"));
}

TEST_CASE("no writable mount leads to a protected path", "[driver][docker][confine]") {
  PolicyRig rig;
  const TempDir other;
  const auto [target, below, option, is_refused] =
      GENERATE(table<std::string, std::string, std::string, bool>({
          {"orders", "", "rw", true},
          {"orders", "/new/folder", "rw", true},
          {".", "", "rw", true},
          {"orders", "", "ro", false},
          {".", "/orders-staging", "rw", false},
      }));
  CAPTURE(target, below, option);
  REQUIRE(::mkdir((rig.outside / "orders").c_str(), 0755) == 0);
  REQUIRE(::symlink((rig.outside / target).c_str(), (other / "link").c_str()) == 0);
  auto spec = rig.spec();
  auto task = *spec.task;
  task.meta[core::model::kProtectedPathsMeta] = core::to_json(std::vector{rig.outside / "orders"});
  spec.task = &task;
  Options options;
  options.spec.mounts = {{.source = other / "link" + below, .target = "/data", .options = {option}}};
  core::container::Policy policy;
  policy.volumes = true;
  Pins pins(rig.dirs.alloc(), "main");
  CHECK(container_spec(spec, options, policy, pins).ok() == !is_refused);
}

TEST_CASE("an image is loaded only from a file of the task", "[driver][docker][confine]") {
  const PolicyRig rig;
  REQUIRE(posix::replace_file(rig.dir / "alloc", "image.tar", "", false).ok());
  rig.link("main/local/out", rig.outside.path());
  REQUIRE(::mkfifo((rig.dir / "main/local/fifo").c_str(), 0600) == 0);
  CHECK(open_archive("../../alloc/image.tar", rig.dirs).ok());
  for (const auto& path : {std::string("out/logins.json"), std::string("fifo"),
                           "../../../../../../../../../.." + (rig.outside / "logins.json")})
    CHECK_FALSE(open_archive(path, rig.dirs).ok());
}

TEST_CASE("security_opt sends the engine no file but a seccomp profile", "[driver][docker][confine]") {
  const PolicyRig rig;
  REQUIRE(
      posix::replace_file(rig.dirs.local, "profile", R"({"defaultAction":"SCMP_ACT_ALLOW"})", false).ok());
  CHECK(seccomp_profile(rig.dirs.local + "/profile", rig.dirs).ok());
  CHECK(seccomp_profile("local/profile", rig.dirs).ok());
  for (const auto& path : {rig.outside / "logins.json", rig.outside / "none", std::string("/dev/zero")})
    CHECK_THAT(seccomp_profile(path, rig.dirs).error().detail, Catch::Contains("is not a seccomp profile"));
}

TEST_CASE("a device must resolve to one that the operator allows", "[driver][docker][confine]") {
  const PolicyRig rig;
  rig.link("main/local/disk", "/dev/zero");
  core::container::Policy settings;
  CHECK(device_path("/dev/zero", settings).ok());
  settings.allowed_devices = {"/dev/null", "/dev/ful*", rig.dir / "*"};
  CHECK(*device_path("/dev/../dev/null", settings) == "/dev/null");
  CHECK(device_path("/dev/full", settings).ok());
  for (const auto& path : {std::string("/dev/zero"), std::string("/dev"), rig.dir / "main/local/disk"})
    CHECK_FALSE(device_path(path, settings).ok());
  settings.allowed_devices = {};
  CHECK_FALSE(device_path("/dev/null", settings).ok());
}
