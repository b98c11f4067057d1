// SPDX-License-Identifier: MPL-2.0
#include "agent/client/csi/controller_work.h"

#include "tests/unit/agent/client/csi/rig.h"

using core::server::CsiVerb;
using core::server::CsiWork;
using namespace test::csi;

namespace {

struct Rig {
  test::TempDir dir;
  support::TestLoop t;
  test::Story story;
  test::FakePlugin plugin{t.loop, dir / "csi.sock", story};
  test::FakeServers servers{t.loop, story};
  ControllerWork work{t.loop, servers, [this](const std::string&) { return std::optional(dir / "csi.sock"); },
                      core::Logger()};

  static CsiWork work_request(CsiVerb verb) {
    CsiWork out;
    out.id = "w1";
    out.verb = verb;
    out.plugin_id = "p";
    out.volume.name = "big";
    out.volume.external_id = "disk-7";
    out.volume.capabilities = {{"multi-node-multi-writer", "file-system"}};
    out.volume.capacity_min = 5;
    out.claim.external_node_id = "n-1";
    out.claim.mode = {"single-node-reader-only", "block-device"};
    out.secrets = {{"key", "hunter2"}};
    return out;
  }
  core::server::ReportCsiWork outcome(const CsiWork& wanted) {
    servers.work = {.index = {7}, .work = {wanted}};
    servers.on_report = [this] { t.stop(); };
    work.plugins_changed(true);
    t.run();
    REQUIRE(servers.reports.size() == 1);
    CHECK(servers.reports[0].id == "w1");
    return servers.reports[0];
  }
  template <class Message>
  void reply(const char* method, const Message& message) {
    plugin.replies[method] = {.message = net::grpc::to_protobuf(message)};
  }
};

}  // namespace

TEST_CASE("A controller makes a volume and says which") {
  Rig rig;
  rig.reply("CreateVolume", CreateVolume::Response{{10, "disk-8", {{"k", "v"}}, {{{{"zone", "a"}}}}}});
  const auto report = rig.outcome(Rig::work_request(CsiVerb::create));
  CHECK(report.error.empty());
  CHECK(report.external_id == "disk-8");
  CHECK(report.capacity == 10);
  CHECK(report.context == Texts{{"k", "v"}});
  REQUIRE(report.topologies.size() == 1);
  const auto asked = rig.plugin.asked<CreateVolume>();
  CHECK(asked.name == "big");
  CHECK(asked.capacity_range->required_bytes == 5);
  CHECK(asked.secrets == Texts{{"key", "hunter2"}});
  REQUIRE(asked.capabilities.size() == 1);
  CHECK(asked.capabilities[0].access.mode == AccessMode::multi_node_multi_writer);
  CHECK_FALSE(asked.content_source);
  CHECK_FALSE(asked.accessibility);
}

TEST_CASE("A controller attaches a volume to a node, and detaches it") {
  Rig rig;
  SECTION("attach") {
    const bool can = GENERATE(true, false);
    Capabilities<ControllerCan> capabilities;
    capabilities.all.emplace_back().inner.emplace().kind =
        can ? ControllerCan::publish_read_only : ControllerCan::publish_unpublish_volume;
    rig.reply("ControllerGetCapabilities", capabilities);
    rig.reply("ControllerPublishVolume", ControllerPublishVolume::Response{{{"lun", "3"}}});
    CHECK(rig.outcome(Rig::work_request(CsiVerb::attach)).publish_context == Texts{{"lun", "3"}});
    const auto asked = rig.plugin.asked<ControllerPublishVolume>();
    CHECK(asked.node_id == "n-1");
    CHECK(asked.read_only == can);
    CHECK(asked.capability.block);
  }
  SECTION("detach, also where nothing is attached") {
    rig.plugin.replies["ControllerUnpublishVolume"] = {.status = "5"};
    CHECK(rig.outcome(Rig::work_request(CsiVerb::detach)).error.empty());
  }
}

TEST_CASE("What went wrong is reported without secrets") {
  Rig rig;
  rig.plugin.replies["DeleteVolume"] = {.status = "9", .text = "in use, hunter2"};
  CHECK(rig.outcome(Rig::work_request(CsiVerb::remove)).error ==
        "DeleteVolume: failed precondition: in use, ***");
}

TEST_CASE("A volume is only as good as the plugin confirms") {
  Rig rig;
  ValidateVolumeCapabilities::Response answer;
  std::string expected;
  SECTION("no") {
    answer.message = "too small";
    expected = "too small";
  }
  SECTION("another mode") {
    answer.confirmed = ValidateVolumeCapabilities::Confirmed{};
    expected = "the CSI plugin does not confirm all requested capabilities of the volume";
  }
  SECTION("yes") {
    VolumeCapability all;
    all.mount.emplace();
    all.access.mode = AccessMode::multi_node_multi_writer;
    answer.confirmed = ValidateVolumeCapabilities::Confirmed{{all}};
  }
  rig.reply("ValidateVolumeCapabilities", answer);
  CHECK(rig.outcome(Rig::work_request(CsiVerb::validate)).error == expected);
}

TEST_CASE("A controller lists the volumes of its storage") {
  Rig rig;
  ListVolumes::Response answer;
  answer.entries = {{{10, "disk-7", {}, {}}, ListVolumes::VolumeStatus{{"n-1"}, {{true, "on fire"}}}}};
  answer.next_token = "8";
  rig.reply("ListVolumes", answer);
  auto work_request = Rig::work_request(CsiVerb::list);
  work_request.max_entries = 1;
  const auto report = rig.outcome(work_request);
  CHECK(rig.plugin.asked<ListVolumes>().max_entries == 1);
  CHECK(report.next_token == "8");
  REQUIRE(report.volumes.size() == 1);
  CHECK(report.volumes[0].published_nodes == std::vector<std::string>{"n-1"});
  CHECK(report.volumes[0].abnormal);
  CHECK(report.volumes[0].status == "on fire");
}
