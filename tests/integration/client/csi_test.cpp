// SPDX-License-Identifier: MPL-2.0
// How servers handle CSI volumes. The test itself plays the node: it registers the plugin, does the work of
// the plugin's controller, and claims volumes for its allocations.
#include <catch2/catch.hpp>

#include <future>
#include <map>
#include <string>

#include "core/server/rpc/methods.h"
#include "net/rpc/client_pool.h"
#include "tests/integration/harness/cluster.h"
#include "tests/integration/harness/jobs.h"
#include "tests/support/csi_scene.h"
#include "tests/support/test_loop.h"

using namespace integration;
namespace cs = core::server;

namespace {

constexpr const char* kOneServer = "server {\n  enabled = true\n  bootstrap_expect = 1\n}\n";
constexpr const char* kVolume = R"(
id        = "data"
plugin_id = "disks"
capability {
  access_mode     = "single-node-writer"
  attachment_mode = "file-system"
}
mount_options { mount_flags = ["password=hunter2"] }
secrets { key = "xyzzy" user = "ann" }
)";

class StorageNode {
 public:
  explicit StorageNode(const Agent& agent)
      : server_{"127.0.0.1", static_cast<std::uint16_t>(agent.ports().rpc)},
        pool_(t_.loop, {.hello = {net::rpc::Role::client, "global", "storage", "1"}}, core::Rng(1)),
        node_(test::NodeBuilder(1).with(test::with_disks(true)).build()) {
    REQUIRE(ask(cs::RegisterNode{node_}).ok());
    REQUIRE(ask(cs::UpdateNodeStatus{node_.id, node_.secret_id, core::model::NodeStatus::ready}).ok());
  }

  template <class Request>
  void begin(const Request& request, std::function<void(core::Result<core::Bytes>)> done) {
    pool_.request({server_}, Request::kMethod, core::to_json(request), {}, std::move(done));
  }
  template <class Request>
  core::Result<core::Bytes> ask(const Request& request) {
    std::optional<core::Result<core::Bytes>> answer;
    begin(request, [&](core::Result<core::Bytes> result) {
      answer.emplace(std::move(result));
      t_.stop();
    });
    if (!answer) t_.run();
    INFO((answer->ok() ? std::string() : answer->error().detail));
    return std::move(*answer);
  }

  // Fetches the controller's next task, and reports it as done.
  cs::CsiWork next_work() {
    for (;;) {
      cs::FetchCsiWork request;
      request.node = node_.id;
      request.secret_id = node_.secret_id;
      request.min_index = seen_;
      request.wait = std::chrono::seconds(10);
      const auto answer = ask(request);
      REQUIRE(answer.ok());
      auto fetched = core::from_json<cs::FetchedCsiWork>(*answer);
      REQUIRE(fetched.ok());
      seen_ = fetched->index;
      if (!fetched->work.empty()) return fetched->work.front();
    }
  }
  cs::ReportCsiWork report(const cs::CsiWork& work) const {
    cs::ReportCsiWork out;
    out.node = node_.id;
    out.secret_id = node_.secret_id;
    out.id = work.id;
    return out;
  }

  const core::model::Node& node() const { return node_; }
  void run_until(const std::function<bool()>& is) {
    while (!is()) {
      net::uv::Timer soon(t_.loop, [this] { t_.stop(); });
      soon.arm(t_.loop.now() + std::chrono::milliseconds(20));
      t_.run();
    }
  }

 private:
  support::TestLoop t_;
  net::uv::Address server_;
  net::rpc::ClientPool pool_;
  core::model::Node node_;
  core::Index seen_;
};

}  // namespace

TEST_CASE("a volume is made, claimed, attached, detached and deleted", "[csi]") {
  Directory data;
  Agent agent({.arguments = {}, .config = kOneServer, .data_dir = data.path(), .ports = {}});
  agent.start();
  REQUIRE(await([&] { return agent.get("/v1/status/leader").body.size() > 2; }));
  StorageNode node(agent);
  CHECK(agent.cli({"plugin", "status"}).out.find("disks  example.com/disks  1/1") != std::string::npos);

  const auto file = data.file("volume.hcl", kVolume);
  auto created = std::async(std::launch::async, [&] { return agent.cli({"volume", "create", file}); });
  auto work = node.next_work();
  CHECK(work.verb == cs::CsiVerb::create);
  CHECK(work.secrets.at("key") == "xyzzy");
  auto report = node.report(work);
  report.external_id = "vol-7";
  report.capacity = 1 << 30;
  REQUIRE(node.ask(report).ok());
  const auto made = created.get();
  INFO(made.err);
  REQUIRE(made.code == 0);
  CHECK(made.out == "Created external volume vol-7 with ID data\n");

  const auto shown = agent.get("/v1/volume/csi/data").body;
  CHECK(shown.find("xyzzy") == std::string::npos);
  CHECK(shown.find("hunter2") == std::string::npos);
  CHECK(shown.find("\"Schedulable\":true") != std::string::npos);

  const auto job = data.file("db.nomad", R"(
job "db" {
  group "db" {
    volume "data" {
      type            = "csi"
      source          = "data"
      access_mode     = "single-node-writer"
      attachment_mode = "file-system"
    }
    task "db" {
      driver = "exec"
      config { command = "/bin/true" }
    }
  }
})");
  const auto registered = agent.cli({"job", "run", "-detach", job});
  INFO(registered.err);
  REQUIRE(registered.code == 0);
  REQUIRE(await([&] { return !newest_alloc(agent, "db").empty(); }));
  const core::AllocId alloc{newest_alloc(agent, "db")};

  std::optional<core::Result<core::Bytes>> claimed;
  const cs::ClaimCsiVolume claim{node.node().id, node.node().secret_id, alloc, "data"};
  node.begin(claim, [&](core::Result<core::Bytes> answer) { claimed.emplace(std::move(answer)); });
  work = node.next_work();
  CHECK(work.verb == cs::CsiVerb::attach);
  CHECK(work.claim.external_node_id == "storage-" + node.node().id.text);
  CHECK_FALSE(claimed);
  report = node.report(work);
  report.publish_context = {{"device", "/dev/sdb"}};
  REQUIRE(node.ask(report).ok());
  node.run_until([&] { return claimed.has_value(); });
  REQUIRE(claimed->ok());
  const auto mine = core::from_json<cs::ClaimedCsiVolume>(**claimed);
  REQUIRE(mine.ok());
  CHECK(mine->claim.publish_context.at("device") == "/dev/sdb");
  CHECK(mine->claim.mount_options->mount_flags.at(0) == "password=hunter2");
  CHECK(mine->secrets.at("key") == "xyzzy");
  CHECK(mine->volume.external_id == "vol-7");

  CHECK(agent.cli({"volume", "deregister", "data"}).err.find("volume in use: data") != std::string::npos);
  CHECK(agent.cli({"volume", "status", "data"}).out.find("single-node-writer") != std::string::npos);
  CHECK(agent.sql("select id, state, claims from volumes") == "data|ready|1\n");

  REQUIRE(
      node.ask(cs::UnpublishCsiVolume{node.node().id, node.node().secret_id, alloc, "default", "data"}).ok());
  work = node.next_work();
  CHECK(work.verb == cs::CsiVerb::detach);
  REQUIRE(node.ask(node.report(work)).ok());

  auto taken = std::async(std::launch::async, [&] {
    return agent.put("/v1/volumes/snapshot",
                     R"({"Snapshots":[{"SourceVolumeID":"data","Name":"night","Parameters":{"fast":"1"}}]})");
  });
  work = node.next_work();
  CHECK(work.verb == cs::CsiVerb::create_snapshot);
  CHECK(work.snapshot.external_source_id == "vol-7");
  CHECK(work.snapshot.parameters.at("fast") == "1");
  CHECK(work.secrets.at("key") == "xyzzy");
  report = node.report(work);
  auto& made_snapshot = report.snapshots.emplace_back();
  made_snapshot.id = "snap-1";
  made_snapshot.external_source_id = "vol-7";
  made_snapshot.size = 5;
  made_snapshot.ready = true;
  REQUIRE(node.ask(report).ok());
  CHECK(taken.get().body.find(
            R"({"Snapshots":[{"ID":"snap-1","ExternalSourceVolumeID":"vol-7","SizeBytes":5,"CreateTime":0,)"
            R"("IsReady":true,"SourceVolumeID":"data","PluginID":"disks","Name":"night")") == 0);

  CHECK_THAT(agent.put("/v1/search", R"({"Prefix":"d"})").body,
             Catch::Contains(R"("plugins":["disks"])") && Catch::Contains(R"("volumes":["data"])"));
  CHECK_THAT(agent.put("/v1/search/fuzzy", R"({"Text":"isk"})").body,
             Catch::Contains(R"("plugins":[{"ID":"disks"}])"));
  CHECK_THAT(agent.put("/v1/search/fuzzy", R"({"Text":"ata"})").body,
             Catch::Contains(R"("volumes":[{"ID":"data")"));
  CHECK_THAT(agent.get("/v1/plugins?type=csi&filter=NodesExpected==1").body, Catch::Contains("disks"));
  CHECK(agent.get("/v1/plugins?type=csi&filter=NodesExpected==2").body == "[]");

  auto listed = std::async(std::launch::async,
                           [&] { return agent.get("/v1/volumes/snapshot?plugin_id=disks&per_page=1"); });
  work = node.next_work();
  CHECK(work.verb == cs::CsiVerb::list_snapshots);
  CHECK(work.max_entries == 1);
  report.id = work.id;
  report.next_token = "2";
  REQUIRE(node.ask(report).ok());
  const auto snapshots = listed.get().body;
  CHECK(snapshots.find(R"("ID":"snap-1")") != std::string::npos);
  CHECK(snapshots.find(R"("NextToken":"2")") != std::string::npos);

  auto dropped = std::async(std::launch::async, [&] {
    return agent.remove("/v1/volumes/snapshot?plugin_id=disks&snapshot_id=snap-1");
  });
  work = node.next_work();
  CHECK(work.verb == cs::CsiVerb::remove_snapshot);
  CHECK(work.snapshot.id == "snap-1");
  REQUIRE(node.ask(node.report(work)).ok());
  CHECK(dropped.get().status == 200);

  // The same by commands.
  const auto command = [&](std::vector<std::string> words, cs::CsiVerb verb) {
    words.insert(words.begin() + 1, "-secret=key=plugh");
    words.insert(words.begin(), {"volume", "snapshot"});
    auto ran = std::async(std::launch::async, [&] { return agent.cli(words); });
    work = node.next_work();
    CHECK(work.verb == verb);
    CHECK(work.secrets.at("key") == "plugh");
    report.id = work.id;
    REQUIRE(node.ask(report).ok());
    const auto result = ran.get();
    CHECK(result.code == 0);
    return result.out + result.err;
  };
  CHECK(
      command({"create", "-parameter=fast=2", "data", "noon"}, cs::CsiVerb::create_snapshot) ==
      "Snapshot ID  Volume ID  Size  Create Time  Ready?\nsnap-1       vol-7      5 B   <none>       true\n");
  CHECK(work.snapshot.name == "noon");
  CHECK(work.snapshot.parameters.at("fast") == "2");
  CHECK_THAT(command({"list", "-plugin=disks", "-per-page=1"}, cs::CsiVerb::list_snapshots),
             Catch::Contains("snap-1") && Catch::Contains("Next page token: 2"));
  CHECK(work.max_entries == 1);
  CHECK_THAT(command({"delete", "disks", "snap-1"}, cs::CsiVerb::remove_snapshot),
             Catch::Contains("deleted"));
  CHECK(work.snapshot.id == "snap-1");

  auto deleted = std::async(std::launch::async, [&] {
    return agent.cli({"volume", "delete", "-secret", "key=plugh", "data"});
  });
  work = node.next_work();
  CHECK(work.verb == cs::CsiVerb::remove);
  CHECK(work.secrets == std::map<std::string, std::string>{{"key", "plugh"}, {"user", "ann"}});
  REQUIRE(node.ask(node.report(work)).ok());
  const auto gone = deleted.get();
  INFO(gone.err);
  CHECK(gone.code == 0);
  CHECK(agent.get("/v1/volumes?type=csi").body == "[]");
  CHECK(agent.get("/v1/vars").body == "[]");
}

TEST_CASE("a refused request leaves a volume and its secrets as they were", "[csi]") {
  Directory data;
  Agent agent({.arguments = {}, .config = kOneServer, .data_dir = data.path(), .ports = {}});
  agent.start();
  REQUIRE(await([&] { return agent.get("/v1/status/leader").body.size() > 2; }));
  StorageNode node(agent);
  const auto volume = [](const std::string& plugin, const std::string& id, const std::string& key) {
    return R"({"Volumes":[{"ID":"data","PluginID":")" + plugin + R"(","ExternalID":")" + id +
           R"(","Secrets":{"key":")" + key +
           R"("},"RequestedCapabilities":[{"AccessMode":"single-node-writer","AttachmentMode":"file-system"}]}]})";
  };
  const auto serve = [&](const std::string& key, const std::string& error) {
    const auto work = node.next_work();
    CHECK(work.secrets.at("key") == key);
    auto report = node.report(work);
    report.error = error;
    REQUIRE(node.ask(report).ok());
  };
  const auto put = [&](std::string body) {
    return std::async(std::launch::async,
                      [&agent, body] { return agent.put("/v1/volume/csi/data", body).status; });
  };
  auto registered = put(volume("disks", "vol-1", "live"));
  serve("live", "");
  REQUIRE(registered.get() == 200);
  const std::string secrets = "/v1/var/nomad/volumes/data";
  const auto before = agent.get(secrets).body;

  CHECK(put(volume("absent", "vol-1", "wrong")).get() == 500);
  CHECK(agent.put("/v1/volume/csi/data/create", volume("disks", "", "wrong")).body == "volume exists: data");
  CHECK(agent.get(secrets).body == before);

  auto refused = put(volume("disks", "vol-2", "wrong"));
  serve("wrong", "no such disk");
  serve("live", "");
  CHECK(refused.get() == 500);
  CHECK_THAT(agent.get("/v1/volume/csi/data").body,
             Catch::Contains("vol-1") && Catch::Contains(R"("State":"ready")"));

  auto deleted = std::async(std::launch::async, [&] {
    return agent.cli({"volume", "delete", "-secret", "key=wrong", "data"}).code;
  });
  serve("wrong", "not allowed");
  CHECK(deleted.get() == 1);
  CHECK_THAT(agent.get(secrets).body, Catch::Contains(R"("key":"live")"));
}
