// SPDX-License-Identifier: MPL-2.0
#include "agent/client/csi/plugin_watch.h"

#include <optional>

#include "tests/unit/agent/client/csi/rig.h"

using agent::client::csi::PluginTask;
using agent::client::csi::PluginWatch;
using namespace test::csi;

namespace {

template <class Kind>
Capabilities<Kind> can(std::initializer_list<Kind> kinds) {
  Capabilities<Kind> out;
  for (const auto kind : kinds) out.all.push_back({{{kind}}});
  return out;
}

template <class Message>
support::GrpcReply reply(const Message& message) {
  return {.message = net::grpc::to_protobuf(message)};
}

struct Rig {
  test::TempDir dir;
  support::TestLoop t;
  test::Story story;
  std::string late;

  std::unique_ptr<PluginWatch> watch(const std::string& type,
                                     core::Duration timeout = std::chrono::seconds(15)) {
    return std::make_unique<PluginWatch>(
        t.loop,
        PluginTask{
            .id = {{"a1"}, "t"},
            .config = {.id = "p", .type = type, .stage_publish_base_dir = "", .health_timeout = timeout},
            .socket = dir / "csi.sock",
            .base = "/seen"},
        PluginWatch::Hooks{.changed = [this] { t.stop(); },
                           .late =
                               [this](const std::string& why) {
                                 late = why;
                                 t.stop();
                               }});
  }
  void teach(test::FakePlugin& plugin) {
    plugin.replies["GetPluginInfo"] = reply(PluginInfo{"org.example.disks", "1.2"});
    plugin.replies["GetPluginCapabilities"] = reply(can({PluginCan::controller_service}));
    plugin.replies["ControllerGetCapabilities"] =
        reply(can({ControllerCan::publish_unpublish_volume, ControllerCan::list_volumes}));
    plugin.replies["NodeGetInfo"] = reply(NodeGetInfo::Response{"n-1", 16, Topology{{{"zone", "a"}}}});
    plugin.replies["NodeGetCapabilities"] = reply(can({NodeCan::stage_unstage_volume}));
  }
};

}  // namespace

TEST_CASE("A plugin is asked what it is once its socket is there") {
  Rig rig;
  const auto watch = rig.watch("monolith");
  CHECK_FALSE(watch->info());
  test::FakePlugin plugin(rig.t.loop, rig.dir / "csi.sock", rig.story);
  rig.teach(plugin);
  rig.t.run();
  REQUIRE(watch->healthy());
  const auto& info = *watch->info();
  CHECK(info.plugin_id == "p");
  CHECK(info.provider == "org.example.disks");
  CHECK(info.provider_version == "1.2");
  CHECK(info.requires_controller);
  CHECK_FALSE(info.requires_topologies);
  REQUIRE(info.controller);
  CHECK(info.controller->attach_detach);
  CHECK(info.controller->list_volumes);
  CHECK_FALSE(info.controller->create_delete);
  REQUIRE(info.node);
  CHECK(info.node->id == "n-1");
  CHECK(info.node->max_volumes == 16);
  CHECK(info.node->requires_stage);
  CHECK(info.node->accessible_topology->segments == Texts{{"zone", "a"}});
}

TEST_CASE("Each half is asked for what is its own") {
  Rig rig;
  test::FakePlugin plugin(rig.t.loop, rig.dir / "csi.sock", rig.story);
  rig.teach(plugin);
  const auto type = GENERATE("node", "controller");
  const auto watch = rig.watch(type);
  rig.t.run();
  CHECK(watch->info()->node.has_value() == (std::string(type) == "node"));
  CHECK(watch->info()->controller.has_value() == (std::string(type) == "controller"));
}

TEST_CASE("A plugin that is not ready in time is told of once, with the reason") {
  Rig rig;
  test::FakePlugin plugin(rig.t.loop, rig.dir / "csi.sock", rig.story);
  plugin.replies["Probe"] = reply(ProbeResponse{{{false}}});
  const auto watch = rig.watch("node", std::chrono::milliseconds(0));
  rig.t.run();
  CHECK(rig.late == "Probe: the plugin is not ready yet");
  CHECK_FALSE(watch->info());
}
