// SPDX-License-Identifier: MPL-2.0
#include <catch2/catch.hpp>

#include "core/features/machines/membership/removal_command.h"
#include "core/features/machines/model/event_removals.h"
#include "core/features/machines/removal/machines.h"
#include "core/features/machines/removal/removals.h"
#include "core/model/settings/restore_roll.h"
#include "core/server/procedures/runner.h"
#include "core/server/stored_records.h"
#include "tests/support/builders.h"
#include "tests/support/csi_scene.h"
#include "tests/support/host_volume_scene.h"
#include "tests/support/memory_state.h"
#include "tests/support/printers.h"

using namespace core;
using namespace core::model;
using namespace core::server;
using namespace std::chrono_literals;

namespace {

// The machine "one" is a member, a node and the server "a" of three, of which "b" leads.
struct RemovalScene {
  test::MemoryState state;
  NodePtr node = test::NodeBuilder(1).share();
  MachineIds machine{"one", "m1", node->id, ServerId{"a"}};
  raft::StatusReport raft;
  Rng rng{1};
  UuidSeries ids{1};
  Instant now{};
  ProcedureRunner duty;

  RemovalScene() {
    state.put(node);
    store_member("m1", false);
    for (const char* id : {"a", "b", "c"}) raft.configuration.put({ServerId{id}, id, true});
    raft.configuration_committed = true;
    lead("b");
  }
  void lead(const std::string& leader) {
    raft.leader = ServerId{leader};
    raft.peers.clear();
    for (const auto& peer : raft.configuration.peers)
      if (peer.id != raft.leader) raft.peers.push_back({peer, "", {}, {}, now});
  }
  void store(Record record) {
    state.apply(
        {Change{.index = state.index().next(), .fact = RecordChanged{stored_record(std::move(record))}}});
  }
  void store_member(const std::string& id, bool removed) {
    ClusterMember member;
    member.id = id;
    member.removed = removed;
    member.node = node->id;
    store(cluster_record(member_key(id), to_json(member)));
  }
  void store_removal(RemovalStage stage, bool force = false) {
    store(to_record(Removal{machine, 1h, force, stage, "", {}}));
  }
  void store_writer() {
    const auto job = test::JobBuilder("db").share();
    const auto alloc = test::AllocBuilder(job, node).client(ClientStatus::running).share();
    state.put(job).put(alloc);
    auto volume = test::csi_volume("data");
    CsiClaim claim;
    claim.node = node->id;
    claim.write = true;
    claim.mode.access_mode = test::kReadWrite;
    take_csi_claim(volume, alloc->id, claim);
    store(to_record(volume));
  }
  void run(const JobPtr& job) {
    state.put(job).put(test::AllocBuilder(job, node).client(ClientStatus::running).share());
  }
  void fall_silent() {
    state.put(test::NodeBuilder(1).draining().ineligible().status(NodeStatus::down).share());
  }
  Setting setting() { return {.view = state, .rng = rng, .eval_ids = ids, .now = {}, .region = "global"}; }
  // What a leader does that has just been elected.
  ProcedureRunner::Actions resume() {
    duty.rebuild(state, now);
    auto context = setting();
    return duty.advance(raft, context, now);
  }
  std::optional<RemovalStage> next_stage() {
    const auto actions = resume();
    const auto* event = actions.proposals.empty() ? nullptr : actions.proposals[0].get_if<RemovalAdvanced>();
    return event != nullptr ? std::optional(event->stage) : std::nullopt;
  }
  std::vector<StrandedKind> kinds(const JobGroups& unplaced = {}) const {
    std::vector<StrandedKind> out;
    for (const auto& one : stranded_by(state, node->id, unplaced)) out.push_back(one.kind);
    return out;
  }
};

ClusterMember listed_member(std::string id, std::string name, std::string address, NodeId node = {}) {
  ClusterMember member;
  member.id = std::move(id);
  member.name = std::move(name);
  member.address = std::move(address);
  member.node = std::move(node);
  return member;
}

ServerHealth listed_server(const std::string& name, std::string address, bool healthy = true) {
  ServerHealth server;
  server.id = ServerId{"id-" + name};
  server.name = name + ".global";
  server.address = std::move(address);
  server.voter = true;
  server.healthy = healthy;
  return server;
}

}  // namespace

TEST_CASE("any leader takes the next step of a removal", "[removal]") {
  RemovalScene s;
  s.state.put(test::NodeBuilder(1).draining().ineligible().share());
  s.store_removal(RemovalStage::draining);
  CHECK(s.resume().proposals.empty());
  s.state.put(test::NodeBuilder(1).ineligible().share());
  CHECK(s.next_stage() == RemovalStage::detaching);
  CHECK(check_not_removed(s.state, ServerId{"a"}).ok());

  s.store_removal(RemovalStage::detaching);
  CHECK(!check_not_removed(s.state, ServerId{"a"}).ok());
  s.lead("a");
  CHECK(s.resume().hand_over);
  s.lead("b");
  CHECK(s.resume().take_vote == ServerId{"a"});
  s.raft.configuration.erase(ServerId{"a"});
  s.raft.configuration_committed = false;
  CHECK(s.resume().proposals.empty());
  s.raft.configuration_committed = true;
  CHECK(s.resume().proposals.at(0).is<MemberRevoked>());
  s.store_member("m1", true);
  CHECK(s.resume().proposals.empty());  // other servers may still accept the certificate
  auto context = s.setting();
  CHECK(s.duty.advance(s.raft, context, s.now + 2s).proposals.at(0).as<RemovalAdvanced>().stage ==
        RemovalStage::done);

  s.store_removal(RemovalStage::done);
  CHECK(s.resume().proposals.empty());
  CHECK(!s.duty.next_deadline());
  CHECK(!check_not_removed(s.state, ServerId{"a"}).ok());
}

TEST_CASE("a server keeps its vote while the others are no majority", "[removal]") {
  RemovalScene s;
  s.store_removal(RemovalStage::detaching);
  s.raft.peers.back().heard_at.reset();
  const auto actions = s.resume();
  CHECK(!actions.take_vote);
  CHECK(actions.proposals.empty());
}

TEST_CASE("a removal stops when its node is wanted again", "[removal]") {
  RemovalScene s;
  s.store_removal(RemovalStage::draining);
  CHECK(s.next_stage() == RemovalStage::stopped);  // it is eligible
  s.store_removal(RemovalStage::detaching);
  s.store(cluster_record(member_key("m1"), to_json(listed_member("m1", "one", "10.0.0.1:4646"))));
  s.store_member("m2", false);
  CHECK(s.next_stage() == RemovalStage::stopped);
}

TEST_CASE("the writer on a silent node needs force, also if it fell silent during the drain", "[removal]") {
  RemovalScene s;
  s.store_writer();
  auto context = s.setting();
  CHECK(prepare(RemoveMachine{s.machine}, context).ok());
  CHECK(std::get<Write>(*prepare(PurgeNode{s.node->id}, context)).answer.warnings.size() == 1);
  s.fall_silent();
  CHECK(prepare(RemoveMachine{s.machine}, context).error().code == Errc::conflict);
  CHECK(prepare(RemoveMachine{s.machine, {}, true}, context).ok());
  s.store_removal(RemovalStage::draining);
  CHECK(s.next_stage() == RemovalStage::stopped);
  s.store_removal(RemovalStage::draining, true);
  CHECK(s.next_stage() == RemovalStage::detaching);
}

TEST_CASE("host volumes are stranded if they were made, or are written to", "[removal]") {
  RemovalScene s;
  s.state.put(test::NodeBuilder(1)
                  .with([](Node& n) {
                    n.host_volumes["data"] = {"data", "/srv", false, ""};
                  })
                  .share());
  CHECK(s.kinds().empty());
  s.run(test::JobBuilder("db").count(1).with(test::asking_for(test::host_volume_command())).share());
  CHECK(s.kinds() == std::vector{StrandedKind::host_volume});
  s.store(to_record(test::on(s.node->id, test::dynamic_host_volume(1, "idle"))));
  CHECK(s.kinds().size() == 2);
}

TEST_CASE("the volumes of a machine whose node was collected need force", "[removal]") {
  RemovalScene s;
  s.store(to_record(test::on(s.node->id, test::dynamic_host_volume(1, "orders"))));
  s.state.apply({Change{.index = s.state.index().next(), .fact = NodeRemoved{s.node->id, s.node}}});
  const bool knows_node = GENERATE(false, true);
  if (!knows_node) s.machine.node = {};
  auto context = s.setting();
  CHECK_THAT(prepare(RemoveMachine{s.machine}, context).error().detail, Catch::Contains("orders"));
  CHECK(prepare(RemoveMachine{s.machine, {}, true}, context).ok());
  s.store_removal(RemovalStage::draining);
  CHECK(s.next_stage() == RemovalStage::stopped);
}

TEST_CASE("a volume that the restored snapshot has on another node needs force until its node reports",
          "[removal]") {
  RemovalScene s;
  RestoreRoll roll;
  roll.awaited[s.node->id] = s.node->name;
  s.store(roll.record());
  CHECK(s.kinds().empty());
  roll.later_volumes[s.node->id] = {"default/db", "default/db"};
  s.store(roll.record());
  CHECK(s.kinds() == std::vector{StrandedKind::host_volume});
  CHECK_THAT(stranded_by(s.state, s.node->id).at(0).text, Catch::Contains("host volume \"db\""));
  roll.awaited = {{NodeId{"other"}, "other"}};
  s.store(roll.record());
  CHECK(s.kinds().empty());
}

TEST_CASE("a sticky disk is stranded unless it can migrate", "[removal]") {
  RemovalScene s;
  const bool migrate = GENERATE(false, true);
  const auto job = test::JobBuilder("cache")
                       .count(1)
                       .with([&](Job& j) {
                         j.groups[0].ephemeral_disk = EphemeralDisk{true, migrate, 300};
                       })
                       .share();
  s.run(job);
  CHECK(s.kinds().empty() == migrate);
  CHECK(s.kinds({{key(*job), job->groups[0].name}}) == std::vector{StrandedKind::disk, StrandedKind::job});
  s.fall_silent();
  CHECK(s.kinds() == std::vector{StrandedKind::disk});
  s.state.put(test::AllocBuilder(job, s.node)
                  .desired(DesiredStatus::stop)
                  .client(ClientStatus::lost)
                  .with([](Allocation& a) { a.next_allocation = AllocId{"replacement"}; })
                  .share());
  CHECK(s.kinds() == std::vector{StrandedKind::disk});
}

TEST_CASE("a task whose lease may still last needs force", "[removal]") {
  RemovalScene s;
  s.run(test::JobBuilder("db")
            .count(1)
            .with([](Job& j) { j.groups[0].stop_after_client_disconnect = 10min; })
            .share());
  CHECK(s.kinds().empty());
  s.fall_silent();
  CHECK(s.kinds() == std::vector{StrandedKind::writer});
}

TEST_CASE("a job without room is named, and needs no force", "[removal]") {
  RemovalScene s;
  const auto job = test::JobBuilder("web").share();
  s.run(job);
  const auto stranded = stranded_by(s.state, s.node->id, {{key(*job), job->groups[0].name}});
  CHECK(stranded.size() == 1);
  CHECK(check_nothing_lost(stranded).ok());
}

TEST_CASE("a name leads to one machine or to none", "[removal]") {
  const NodeId old{"aaaaaaaa-1"}, fresh{"bbbbbbbb-2"};
  Inventory all{{listed_member("m1", "web", "10.0.0.1:4646", old), listed_member("m2", "x", "10.0.0.2:4646")},
                {{old, "web", "10.0.0.1:4646", Index{1}}, {fresh, "web", "10.0.0.2:4646", Index{2}}},
                {}};
  all.members[0].removed = true;
  CHECK(!plan_removal(all, "web").ok());
  CHECK(!plan_removal(all, "aaaa").ok());
  CHECK(plan_removal(all, "aaaaaaaa")->machine.member == "m1");
  CHECK(plan_removal(all, "x")->machine.node == fresh);  // by its address
  all.nodes[1].name = old.text;
  CHECK(plan_removal(all, old.text)->machine.node == old);
  all.nodes.erase(all.nodes.begin());
  CHECK(!plan_removal(all, "web").ok());
  all.removals.push_back({{"web", "m1", old, {}}, 1h, false, RemovalStage::done, "", {}});
  CHECK(plan_removal(all, "web")->done);
}

TEST_CASE("a server is found by its address, and never by a client's name", "[removal]") {
  Inventory all{
      {listed_member("m1", "renamed", "10.0.0.1:4646"), listed_member("m2", "two", "10.0.0.9:4646")},
      {},
      {listed_server("one", "10.0.0.1:4647"), listed_server("two", "10.0.0.2:4647"),
       listed_server("three", "10.0.0.3:4647")}};
  all.members[0].role = MemberRole::server;
  CHECK(plan_removal(all, "renamed")->machine.server == ServerId{"id-one"});
  CHECK(plan_removal(all, "m2")->machine.server.empty());
  all.servers[2].healthy = false;
  CHECK(!plan_removal(all, "renamed").ok());
  CHECK(plan_removal(all, "three").ok());
}
