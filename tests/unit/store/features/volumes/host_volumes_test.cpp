// SPDX-License-Identifier: MPL-2.0
// Host volumes that are made by command, from what people and nodes ask to what the log carries, applied as
// the state machine does.
#include <catch2/catch.hpp>

#include "core/features/volumes/host_volumes/host_volume_api.h"
#include "core/model/stored_record.h"
#include "core/server/commands/commands.h"
#include "core/server/queries/view_answers.h"
#include "tests/support/csi_scene.h"
#include "tests/support/host_volume_scene.h"
#include "tests/support/printers.h"
#include "tests/unit/store/state/feed.h"

using namespace core;
using namespace core::model;
using core::server::HostVolumeOperation;

namespace {

constexpr const char* kPlugin = "plugins.host_volume.mkdir.version";

// Two nodes; only the first has the plugin.
struct Volumes {
  test::Fed fed;
  Rng rng{1};
  UuidSeries ids{0};

  Volumes() {
    add(test::NodeBuilder(1).attribute(kPlugin, "1"));
    add(test::NodeBuilder(2));
  }
  void add(const test::NodeBuilder& node) { fed.done(NodeRegistered{.node = node.build(), .evals = {}}); }
  NodePtr node(std::uint64_t n) const { return fed.view().node(NodeId{test::uuid(n)}); }

  template <class Command>
  Result<server::Prepared> prepare(Command command) {
    server::Setting setting{
        .view = fed.view(), .rng = rng, .eval_ids = ids, .now = fed.feed.time(), .region = "global"};
    return server::prepare(std::move(command), setting);
  }
  template <class Command>
  void done(Command command) {
    const auto prepared = prepare(std::move(command));
    INFO((prepared.ok() ? std::string() : prepared.error().detail));
    REQUIRE(prepared.ok());
    if (const auto* write = std::get_if<server::Write>(&*prepared)) fed.done(write->event);
  }
  template <class Command>
  std::string refused(Command command) {
    const auto prepared = prepare(std::move(command));
    if (!prepared.ok()) return prepared.error().detail;
    return fed.refused(std::get<server::Write>(*prepared).event).detail;
  }

  static server::ChangeHostVolume request(HostVolumeOperation what,
                                          DynamicHostVolume volume = test::dynamic_host_volume(1)) {
    server::ChangeHostVolume out;
    out.operation = what;
    out.volume = std::move(volume);
    return out;
  }
  std::optional<DynamicHostVolume> volume(std::uint64_t id = 1) const {
    return find_dynamic_host_volume(fed.view(), "default", test::dynamic_host_volume(id).id);
  }
  // What the volume's node answers to its first pending change.
  server::ReportHostVolume report(const std::string& error = "") const {
    const auto work = server::orders_for(fed.view(), node(1)->id).volumes.at(0);
    server::ReportHostVolume out;
    out.node = node(1)->id;
    out.secret_id = node(1)->secret_id;
    out.ns = work.volume.ns;
    out.id = work.volume.id;
    out.change = work.change;
    out.error = error;
    out.host_path = "/volumes/" + work.volume.id;
    return out;
  }
  void make(DynamicHostVolume volume = test::dynamic_host_volume(1)) {
    done(request(HostVolumeOperation::create, std::move(volume)));
    done(report());
  }
  // An allocation of a job that asks for the volume, on the first node.
  AllocPtr use(Volume wanted, std::uint64_t n = 1) {
    const auto job = test::JobBuilder("db").group("db").task("t").with(test::asking_for(wanted)).share();
    fed.done(JobRegistered{.job = *job, .evals = {}, .job_modify_index = {}});
    const auto stored = fed.view().job(key(*job));
    const auto made = test::AllocBuilder(stored, node(1), 0).id(test::uuid(0xa000 + n)).share();
    PlansApplied event;
    event.plans = {test::plan_of(test::EvalBuilder(n, *stored).build(), *stored, {made})};
    fed.done(event);
    return fed.view().alloc(made->id);
  }
  void end(const AllocPtr& alloc) {
    AllocsUpdatedByClient event;
    AllocClientUpdate& update = event.allocs.emplace_back();
    update.id = alloc->id;
    update.client_status = ClientStatus::complete;
    fed.done(event);
  }
  std::string shown_state() {
    const auto answer =
        server::view_answer(fed.view(), {server::GetHostVolume{test::dynamic_host_volume(1).id}});
    REQUIRE(answer.ok());
    if (!answer->json) return "";
    for (const auto* state : {"pending", "ready", "unavailable"})
      if (answer->json->find("\"State\":\"" + std::string(state) + "\"") != std::string::npos) return state;
    return *answer->json;
  }
};

}  // namespace

TEST_CASE("a volume is made where the job that waits for it can run", "[server][volumes]") {
  Volumes s;
  for (const auto n : {3U, 4U}) s.add(test::NodeBuilder(n).attribute(kPlugin, "1"));
  const auto wanted = test::uuid(GENERATE(1U, 3U, 4U));
  auto job = test::JobBuilder("db").constraint("${node.unique.id}", "=", wanted).build();
  for (const char* name : {"data", "not-yet"}) job.groups[0].volumes[name].source = name;
  s.fed.done(JobRegistered{.job = job, .evals = {}, .job_modify_index = {}});
  s.done(s.request(HostVolumeOperation::create));
  CHECK(s.volume().value().node.text == wanted);
}

TEST_CASE("a volume is made on a node with its plugin, and offered when it is there", "[server][volumes]") {
  Volumes s;
  s.done(s.request(HostVolumeOperation::create));
  REQUIRE(s.volume());
  CHECK(s.volume()->node == s.node(1)->id);
  CHECK(s.shown_state() == "pending");
  CHECK(s.node(1)->host_volumes.empty());
  CHECK(server::orders_for(s.fed.view(), s.node(2)->id).volumes.empty());

  const auto computed_class = s.node(1)->computed_class;
  s.done(s.report());
  CHECK(s.shown_state() == "ready");
  CHECK(s.node(1)->host_volumes.at("data").id == s.volume()->id);
  CHECK(s.node(1)->host_volumes.at("data").path == "/volumes/" + s.volume()->id);
  CHECK(compute_class(*s.node(1)) == computed_class);

  auto down = *s.node(1);
  s.fed.done(NodeStatusChanged{
      .nodes = {{.node = down.id, .status = NodeStatus::down, .description = "", .event = ""}}, .evals = {}});
  CHECK(s.shown_state() == "unavailable");
}

TEST_CASE("a volume of the configuration keeps its name", "[server][volumes]") {
  Volumes s;
  s.done(s.request(HostVolumeOperation::create));
  s.add(test::NodeBuilder(1).attribute(kPlugin, "1").with([](Node& node) {
    node.host_volumes["data"] = {"data", "/srv", false, ""};
  }));
  s.done(s.report());
  CHECK(s.volume()->state == DynamicHostVolumeState::ready);
  CHECK(s.node(1)->host_volumes.at("data").path == "/srv");
}

TEST_CASE("only its node sets the path of a volume that a plugin makes", "[server][volumes]") {
  Volumes s;
  auto volume = test::dynamic_host_volume(1);
  volume.host_path = "/srv/of/others";
  s.done(s.request(HostVolumeOperation::create, volume));
  s.done(s.request(HostVolumeOperation::remove));
  CHECK(s.volume()->state == DynamicHostVolumeState::deleting);
  CHECK(s.volume()->host_path.empty());
}

TEST_CASE("a volume for which there is no node is refused with all reasons", "[server][volumes]") {
  Volumes s;
  auto volume = test::dynamic_host_volume(1);
  SECTION("no plugin") {
    volume.plugin_id = "lvm";
    CHECK(s.refused(s.request(HostVolumeOperation::create, volume)) ==
          "no node is eligible for the volume \"data\": 2 without the plugin \"lvm\"");
  }
  SECTION("another pool") {
    volume.node_pool = "big";
    CHECK(s.refused(s.request(HostVolumeOperation::create, volume)) ==
          "no node is eligible for the volume \"data\": 2 not in node pool \"big\"");
  }
  SECTION("constraints") {
    volume.constraints = {{.ltarget = "${node.datacenter}", .rtarget = "dc9", .operand = "="}};
    CHECK(
        s.refused(s.request(HostVolumeOperation::create, volume)) ==
        "no node is eligible for the volume \"data\": 1 not meeting ${node.datacenter} = dc9, 1 without the "
        "plugin \"mkdir\"");
  }
  SECTION("its size") {
    s.add(test::NodeBuilder(1).attribute(kPlugin, "1").attribute("unique.storage.bytesfree", "1000"));
    volume.capacity_min = 1001;
    CHECK(s.refused(s.request(HostVolumeOperation::create, volume)) ==
          "no node is eligible for the volume \"data\": 1 with too little free disk, 1 without the plugin "
          "\"mkdir\"");
  }
  SECTION("its name") {
    s.make(test::dynamic_host_volume(2));
    CHECK(s.refused(s.request(HostVolumeOperation::create, volume)) ==
          "no node is eligible for the volume \"data\": 1 with a host volume of that name, 1 without the "
          "plugin "
          "\"mkdir\"");
  }
  SECTION("a path for a plugin") {
    volume.plugin_id = "../lvm";
    CHECK_THAT(s.refused(s.request(HostVolumeOperation::create, volume)),
               Catch::StartsWith("invalid plugin ID \"../lvm\""));
  }
  CHECK_FALSE(s.volume());
}

TEST_CASE("of two volumes with one name the first in the log gets the node", "[server][volumes]") {
  Volumes s;
  const auto one = s.prepare(s.request(HostVolumeOperation::create, test::dynamic_host_volume(1)));
  const auto two = s.prepare(s.request(HostVolumeOperation::create, test::dynamic_host_volume(2)));
  REQUIRE((one.ok() && two.ok()));
  s.fed.done(std::get<server::Write>(*one).event);
  CHECK(s.fed.refused(std::get<server::Write>(*two).event).detail ==
        "node " + s.node(1)->id.text + " has a host volume \"data\" already");
}

TEST_CASE("what a node could not make says why, and leaves nothing when deleted", "[server][volumes]") {
  Volumes s;
  s.done(s.request(HostVolumeOperation::create));
  s.done(s.report("disk full"));
  CHECK(s.volume()->state == DynamicHostVolumeState::failed);
  CHECK(s.volume()->failure == "disk full");
  CHECK(s.node(1)->host_volumes.empty());
  s.done(s.request(HostVolumeOperation::remove));
  CHECK_FALSE(s.volume());
}

TEST_CASE("a change that its node refuses changes nothing", "[server][volumes]") {
  Volumes s;
  s.make();
  auto change = test::dynamic_host_volume(1);
  change.plugin_id.clear();
  change.parameters = {{"mode", "0777"}};
  s.done(s.request(HostVolumeOperation::change, change));
  CHECK(s.volume()->state == DynamicHostVolumeState::pending);
  SECTION("refused") {
    s.done(s.report("not allowed"));
    CHECK(s.volume()->parameters.empty());
    CHECK(s.volume()->failure == "not allowed");
  }
  SECTION("made") {
    s.done(s.report());
    CHECK(s.volume()->parameters.at("mode") == "0777");
    CHECK_FALSE(s.volume()->before.given());
  }
  CHECK(s.volume()->state == DynamicHostVolumeState::ready);
  change.name = "other";
  CHECK_THAT(s.refused(s.request(HostVolumeOperation::change, change)),
             Catch::StartsWith("cannot change the name"));
}

TEST_CASE("a volume in use is not deleted", "[server][volumes]") {
  Volumes s;
  s.make();
  const auto alloc = s.use(test::host_volume_command());
  CHECK(s.refused(s.request(HostVolumeOperation::remove)) ==
        "volume " + s.volume()->id + " in use by allocations: [" + alloc->id.text + "]");
  CHECK(s.volume()->state == DynamicHostVolumeState::ready);
  s.end(alloc);
  s.done(s.request(HostVolumeOperation::remove));
  CHECK(s.volume()->state == DynamicHostVolumeState::deleting);
  s.done(s.report());
  CHECK_FALSE(s.volume());
  CHECK(s.node(1)->host_volumes.empty());
}

TEST_CASE("the volume of a lost node is only deleted by force", "[server][volumes]") {
  Volumes s;
  s.make();
  s.fed.done(NodeStatusChanged{
      .nodes = {{.node = s.node(1)->id, .status = NodeStatus::down, .description = "", .event = ""}},
      .evals = {}});
  auto request = s.request(HostVolumeOperation::remove);
  CHECK_THAT(s.refused(request), Catch::Contains("is down: with -force"));
  request.force = true;
  s.done(request);
  CHECK_FALSE(s.volume());
}

TEST_CASE("a directory is registered on the node that has it", "[server][volumes]") {
  Volumes s;
  auto volume = test::dynamic_host_volume(1);
  CHECK(s.refused(s.request(HostVolumeOperation::enroll, volume)) ==
        "cannot register volume: node ID is required");
  volume.node = s.node(1)->id;
  CHECK(s.refused(s.request(HostVolumeOperation::enroll, volume)) ==
        "cannot register volume: host path is required");
  volume.host_path = "/srv/../etc";
  CHECK_THAT(s.refused(s.request(HostVolumeOperation::enroll, volume)), Catch::Contains("without \"..\""));
  volume.host_path = "/srv/data";
  s.done(s.request(HostVolumeOperation::enroll, volume));
  CHECK(s.volume()->plugin_id.empty());
  CHECK(s.volume()->state == DynamicHostVolumeState::pending);
}

TEST_CASE("a sticky volume is claimed until its job is purged", "[server][volumes]") {
  Volumes s;
  s.make();
  auto request = test::host_volume_command();
  request.sticky = true;
  const auto alloc = s.use(request);
  const auto claim_key = volume_claim_key("default", volume_claim_id("default", alloc->name, "data"));
  const auto record = s.fed.view().record(claim_key);
  REQUIRE(record);
  const auto claim = decode_record<VolumeClaim>(*record).value();
  CHECK(claim.volume_id == s.volume()->id);
  CHECK(claim.alloc == alloc->id);
  s.end(alloc);
  CHECK(s.fed.view().record(claim_key));
  SECTION("purged") { s.fed.done(JobDeregistered{.job = alloc->job_key(), .purge = true, .evals = {}}); }
  SECTION("given back") {
    DynamicHostVolume named;
    named.id = claim.id;
    s.done(s.request(HostVolumeOperation::give_back, named));
  }
  SECTION("with the volume") {
    s.done(s.request(HostVolumeOperation::remove));
    s.done(s.report());
  }
  CHECK_FALSE(s.fed.view().record(claim_key));
}

TEST_CASE("only the node of a volume reports about it, and only about its last change", "[server][volumes]") {
  Volumes s;
  s.done(s.request(HostVolumeOperation::create));
  auto stranger = s.report();
  stranger.node = s.node(2)->id;
  stranger.secret_id = s.node(2)->secret_id;
  CHECK(s.prepare(stranger).error().code == Errc::denied);
  auto late = s.report();
  late.change = Index{1};
  s.done(late);
  CHECK(s.volume()->state == DynamicHostVolumeState::pending);
}
