// SPDX-License-Identifier: MPL-2.0
#include "agent/client/csi/mount_driver.h"

#include <optional>

#include "agent/client/posix.h"
#include "tests/unit/agent/client/csi/rig.h"

using agent::client::MountedVolumes;
using agent::client::csi::MountDriver;
using agent::client::csi::NodePlugin;
using core::Errc;
using core::Error;

namespace {

const std::string kTarget = "/per-alloc/a1/vol/rw-file-system-single-node-writer";
const test::Story kMounted = {"claim data", "NodeStageVolume", "NodePublishVolume"};
const test::Story kUnmounted = {"NodeUnpublishVolume", "NodeUnstageVolume", "release a1 default/vol"};

struct Rig {
  test::TempDir dir;
  support::TestLoop t;
  test::Story story, told;
  test::FakePlugin plugin{t.loop, dir / "csi.sock", story};
  test::FakeServers servers{t.loop, story};
  std::optional<NodePlugin> here =
      NodePlugin{.socket = dir / "csi.sock", .base = "/seen", .requires_stage = true};
  std::optional<MountDriver> driver;

  Rig() {
    auto& [volume, claim, secrets] = servers.claimed;
    volume.id = "vol";
    volume.plugin_id = "p";
    volume.external_id = "disk-7";
    volume.context = {{"pool", "fast"}};
    claim.write = true;
    claim.mode = {"single-node-writer", "file-system"};
    claim.mount_options = {{"ext4", {"noatime"}}};
    claim.publish_context = {{"lun", "3"}};
    secrets = {{"key", "hunter2"}};
    start();
  }
  void start() {
    driver.reset();
    driver.emplace(t.loop, servers, agent::client::csi::Places(dir / "csi"),
                   MountDriver::Hooks{.plugin = [this](const std::string&) { return here; },
                                      .emit = [this](const auto& remark) { told.push_back(remark.text); }},
                   core::Logger());
  }
  static core::model::AllocPtr alloc(const std::string& id = "a1") {
    auto job = std::make_shared<core::model::Job>();
    core::model::TaskGroup group;
    group.name = "g";
    core::model::Volume request;
    request.name = "data";
    request.type = "csi";
    request.source = "vol";
    group.volumes["data"] = request;
    job->groups = {group};
    auto out = std::make_shared<core::model::Allocation>();
    out->id = {id};
    out->name = "job.g[0]";
    out->task_group = "g";
    out->job = job;
    return out;
  }
  core::Result<MountedVolumes> mount(const core::model::AllocPtr& of = alloc()) {
    std::optional<core::Result<MountedVolumes>> out;
    driver->mount(of, [&](core::Result<MountedVolumes> mounted) {
      out = std::move(mounted);
      t.stop();
    });
    t.run();
    return std::move(*out);
  }
  // Until the servers heard that the volume is free and nothing is left on disk.
  void wait_until_gone(std::size_t left = 0) {
    net::uv::Timer again(t.loop, [&] {
      if (driver->size() == left) return t.stop();
      again.arm(t.loop.now() + std::chrono::milliseconds(1));
    });
    again.arm(t.loop.now());
    t.run();
  }
  // Until the plugin was asked this, and a while longer.
  void wait_past(const std::string& call) {
    net::uv::Timer later(t.loop, [this] { t.stop(); });
    plugin.on_call = [&](const std::string& name) {
      if (name == call && !later.armed()) later.arm(t.loop.now() + std::chrono::milliseconds(100));
    };
    t.run();
    plugin.on_call = {};
  }
  bool any_record() const { return !agent::client::posix::list(dir / "csi/volumes").empty(); }
};

}  // namespace

TEST_CASE("A volume is claimed, staged and published, and all of it undone") {
  Rig rig;
  const auto mounted = rig.mount();
  REQUIRE(mounted.ok());
  CHECK(mounted->at("data").path == rig.dir / "csi/node/p" + kTarget);
  CHECK_FALSE(mounted->at("data").read_only);
  CHECK(rig.story == kMounted);
  const auto stage = rig.plugin.asked<test::csi::NodeStageVolume>();
  CHECK(stage.volume_id == "disk-7");
  CHECK(stage.staging_path == "/seen/staging/default/vol/rw-file-system-single-node-writer");
  CHECK(stage.secrets == test::csi::Texts{{"key", "hunter2"}});
  CHECK(stage.publish_context == test::csi::Texts{{"lun", "3"}});
  CHECK(stage.volume_context == test::csi::Texts{{"pool", "fast"}});
  CHECK(stage.capability.access.mode == test::csi::AccessMode::single_node_writer);
  REQUIRE(stage.capability.mount);
  CHECK(stage.capability.mount->fs_type == "ext4");
  CHECK(stage.capability.mount->mount_flags == std::vector<std::string>{"noatime"});
  const auto publish = rig.plugin.asked<test::csi::NodePublishVolume>();
  CHECK(publish.target_path == "/seen" + kTarget);
  CHECK(publish.staging_path == stage.staging_path);
  CHECK_FALSE(publish.read_only);
  CHECK(rig.any_record());

  rig.story.clear();
  rig.driver->unmount({"a1"});
  rig.wait_until_gone();
  CHECK(rig.story == kUnmounted);
  CHECK_FALSE(rig.any_record());
}

TEST_CASE("No secret is on disk") {
  Rig rig;
  REQUIRE(rig.mount().ok());
  const auto record = agent::client::posix::read_file(rig.dir / "csi/volumes/a1/data");
  REQUIRE(record.ok());
  CHECK(record->find("disk-7") != std::string::npos);
  CHECK(record->find("hunter2") == std::string::npos);
}

TEST_CASE("What cannot be mounted fails its allocation with one sentence, without secrets, and is undone") {
  Rig rig;
  rig.plugin.replies["NodePublishVolume"] = {.status = "3", .text = "bad key hunter2"};
  const auto mounted = rig.mount();
  REQUIRE(!mounted.ok());
  CHECK(mounted.error() ==
        Error{Errc::invalid, "Volume \"vol\": NodePublishVolume: invalid argument: bad key ***"});
  rig.driver->unmount({"a1"});
  rig.wait_until_gone();
  auto all = kMounted;
  all.insert(all.end(), kUnmounted.begin(), kUnmounted.end());
  CHECK(rig.story == all);
}

TEST_CASE("A claim that servers refuse is final, and one they cannot grant yet is asked for again") {
  Rig rig;
  rig.servers.refusals = 1;
  rig.servers.refusal = {Errc::rejected, "no such volume"};
  CHECK(rig.mount().error().detail == "Volume \"vol\": no such volume");
  rig.driver->unmount({"a1"});
  rig.wait_until_gone();
  CHECK(rig.story == test::Story{"claim data", "release a1 default/vol"});
  rig.story.clear();
  rig.servers.refusals = 1;
  rig.servers.refusal = {Errc::unavailable, "in use"};
  CHECK(rig.mount().ok());
  CHECK(rig.story == test::Story{"claim data", "claim data", "NodeStageVolume", "NodePublishVolume"});
}

TEST_CASE("Two allocations share what is staged, and the last unstages it") {
  Rig rig;
  REQUIRE(rig.mount().ok());
  REQUIRE(rig.mount(Rig::alloc("a2")).ok());
  rig.story.clear();
  rig.driver->unmount({"a1"});
  rig.wait_until_gone(1);
  CHECK(rig.story == test::Story{"NodeUnpublishVolume", "release a1 default/vol"});
  const auto staging = rig.dir / "csi/node/p/staging/default/vol/rw-file-system-single-node-writer";
  CHECK(agent::client::posix::exists(staging));
  rig.story.clear();
  rig.driver->unmount({"a2"});
  rig.wait_until_gone();
  CHECK(rig.story == test::Story{"NodeUnpublishVolume", "NodeUnstageVolume", "release a2 default/vol"});
  CHECK_FALSE(agent::client::posix::exists(staging));
}

TEST_CASE("An agent that starts again undoes what is left of allocations that are over") {
  Rig rig;
  REQUIRE(rig.mount().ok());
  rig.story.clear();
  rig.start();
  rig.driver->begin({});
  rig.wait_until_gone();
  CHECK(rig.story == kUnmounted);
  CHECK_FALSE(rig.any_record());
}

TEST_CASE("It mounts again what is not there any more") {
  Rig rig;
  REQUIRE(rig.mount().ok());
  rig.story.clear();
  rig.start();
  rig.driver->begin({{"a1"}});
  REQUIRE(rig.mount().ok());
  CHECK(rig.story == kMounted);
}

TEST_CASE("What a plugin cannot undo waits for it") {
  Rig rig;
  REQUIRE(rig.mount().ok());
  rig.story.clear();
  const auto plugin = std::exchange(rig.here, std::nullopt);
  rig.driver->unmount({"a1"});
  rig.t.loop.defer([&] { rig.t.loop.defer([&] { rig.t.loop.defer([&] { rig.t.stop(); }); }); });
  rig.t.run();
  CHECK(rig.driver->size() == 1);
  CHECK(rig.story.empty());
  rig.here = plugin;
  rig.driver->plugins_changed();
  rig.wait_until_gone();
  CHECK(rig.story == kUnmounted);
}

TEST_CASE("A plugin that fails has a pause before it is asked again") {
  Rig rig;
  rig.plugin.replies["NodePublishVolume"] = rig.plugin.replies["NodeUnpublishVolume"] = {.status = "14"};
  rig.driver->mount(Rig::alloc(), [](const auto&) {});
  rig.wait_past("NodePublishVolume");
  CHECK(rig.story == kMounted);
  rig.story.clear();
  rig.driver->unmount({"a1"});
  rig.wait_past("NodeUnpublishVolume");
  CHECK(rig.story == test::Story{"NodeUnpublishVolume"});
}

TEST_CASE("A volume that is not wanted any more answers at once") {
  Rig rig;
  rig.servers.refusals = 1000;
  rig.servers.refusal = {Errc::unavailable, "in use"};
  rig.t.loop.defer([&] { rig.t.loop.defer([&] { rig.driver->give_up({"a1"}); }); });
  const auto mounted = rig.mount();
  REQUIRE(mounted.ok());
  CHECK(mounted->empty());
  rig.driver->unmount({"a1"});
  rig.wait_until_gone();
  CHECK(rig.story.back() == "release a1 default/vol");
}
