// SPDX-License-Identifier: MPL-2.0
#include "agent/client/csi/plugin_role.h"

#include <optional>

#include "core/model/job/resources/csi.h"
#include "tests/unit/agent/client/rig.h"

using agent::client::SetupFailure;
using agent::client::TaskSpec;
using agent::client::csi::Places;
using agent::client::csi::PluginRole;

namespace {

struct Started {
  TaskSpec spec;
  std::optional<SetupFailure> failure;
};

Started start(test::Rig& rig, const std::string& driver, const std::string& config) {
  rig.task.driver = driver;
  rig.task.csi_plugin_config = {config};
  rig.own_root = driver != "raw_exec";
  Started out{rig.spec(), std::nullopt};
  out.spec.own_root = rig.own_root;
  PluginRole role(rig.t.loop, Places(rig.dir / "csi"), core::Logger());
  const auto step = role.step()(out.spec, {.tell = [](std::string, std::string) {},
                                           .done =
                                               [&](std::optional<SetupFailure> failure) {
                                                 out.failure = std::move(failure);
                                                 rig.t.stop();
                                               }});
  REQUIRE(step != nullptr);
  rig.t.run();
  return out;
}

std::string mounts_of(const TaskSpec& spec) {
  std::string out;
  for (const auto& volume : spec.volumes) out += volume.to + " " + volume.propagation + "\n";
  return out;
}

}  // namespace

TEST_CASE("A plugin in a container gets its socket, a place that others see, and disks") {
  test::Rig rig;
  const auto started = start(rig, "docker", R"({"ID":"disks","Type":"monolith","MountDir":"/run/csi"})");
  CHECK_FALSE(started.failure);
  CHECK(mounts_of(started.spec) == "/run/csi private\n/local/csi bidirectional\n/dev private\n");
  CHECK(started.spec.env.variables().at("CSI_ENDPOINT") == "unix:///run/csi/csi.sock");
  for (const auto& volume : started.spec.volumes) CHECK(agent::client::posix::exists(volume.from));
  const auto controller = start(rig, "docker", R"({"ID":"disks","Type":"controller"})");
  CHECK(mounts_of(controller.spec) == "/csi private\n");
}

TEST_CASE("A plugin without a root of its own is told the node's paths") {
  test::Rig rig;
  const auto started = start(rig, "raw_exec", R"({"ID":"disks","Type":"node"})");
  CHECK_FALSE(started.failure);
  CHECK(started.spec.volumes.empty());
  CHECK(started.spec.env.variables().at("CSI_ENDPOINT").starts_with("unix://" + rig.dir.path() + "/csi/"));
}

TEST_CASE("A plugin whose mounts would be hidden from other tasks does not start") {
  test::Rig rig;
  const auto started = start(rig, "exec", R"({"ID":"disks","Type":"node"})");
  REQUIRE(started.failure);
  CHECK(started.failure->error.detail ==
        "csi_plugin: a CSI plugin cannot use driver \"exec\", whose mounts are hidden from other tasks; use "
        "docker, podman or raw_exec");
  CHECK_FALSE(start(rig, "exec", R"({"ID":"disks","Type":"controller"})").failure);
}
