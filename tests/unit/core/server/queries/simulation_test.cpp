// SPDX-License-Identifier: MPL-2.0
#include "core/server/queries/simulation.h"

#include <catch2/catch.hpp>

#include "core/features/machines/removal/stranded.h"
#include "core/features/volumes/model/backups.h"
#include "core/health/verdict.h"
#include "core/model/volume/volume_history.h"
#include "core/server/stored_records.h"
#include "tests/unit/core/sched/small_cluster.h"

using namespace core;
using namespace core::model;
using namespace core::server;
using test::JobBuilder;
using test::NodeBuilder;

namespace {

struct Scene : test::SmallCluster {
  // "web.g[0] moved a -> b", sorted by name; what found no place as "web.g lacks 2".
  std::vector<std::string> result(Simulate request) {
    request.now = now();
    const auto simulated = simulate(state(), std::move(request));
    if (!simulated.ok()) return {simulated.error().detail};
    std::vector<std::string> out;
    for (const auto& alloc : simulated->allocs)
      out.push_back(alloc.name + " " + std::string(to_word(alloc.becomes)) + " " + alloc.from_name + " -> " +
                    alloc.to_name);
    for (const auto& gap : simulated->unplaced)
      out.push_back(gap.job.id.text + "." + gap.group + (gap.before ? " still" : "") +
                    (gap.waits_for.empty() ? " lacks " : " waits with ") + std::to_string(gap.count));
    return out;
  }
  NodePtr node(std::uint64_t n, const std::string& name, std::int64_t cpu = 1000) {
    return add(NodeBuilder(n).resources(cpu, 8192).with([&](Node& node) { node.name = name; }));
  }
  JobPtr runs(const JobBuilder& job) {
    const auto added = add(job);
    run(*added);
    settle();
    heal();
    run(*added, trigger::kDeploymentWatcher);
    return added;
  }
};

using Texts = std::vector<std::string>;
JobBuilder web(int count, int cpu = 400) { return JobBuilder("web").group("g", count).task("t", cpu); }

}  // namespace

TEST_CASE("a drained node's work moves, as far as there is room", "[server][simulation]") {
  Scene s;
  s.node(1, "a");
  s.runs(web(2));
  s.node(2, "b", 500);
  const auto index = s.state().index();
  CHECK(s.result({.drain = {"a"}}) ==
        Texts{"web.g[0] moved a -> b", "web.g[1] stopped a -> ", "web.g lacks 1"});
  CHECK(s.result({.remove = {"a"}}) ==
        Texts{"web.g[0] moved a -> b", "web.g[1] stopped a -> ", "web.g lacks 1"});
  CHECK(s.result({.drain = {"a"}, .add = {{.count = 1, .like = "a"}}}).size() == 2);
  CHECK(s.state().index() == index);
  CHECK(s.result({.drain = {"nowhere"}}) == Texts{"there is no node \"nowhere\""});
  CHECK(s.result({.drain = {"00000000"}}) == Texts{"\"00000000\" is ambiguous: it matches 2 nodes"});
}

TEST_CASE("what finds no place is told with what would help", "[server][simulation]") {
  Scene s;
  s.node(1, "a");
  s.runs(web(2));
  const auto simulated = simulate(s.state(), {.jobs = {web(2, 600).build()}, .now = s.now()});
  REQUIRE(simulated.ok());
  REQUIRE(simulated->unplaced.size() == 1);
  CHECK(simulated->unplaced[0].remedies == Texts{"200 MHz more on node \"a\""});
}

TEST_CASE("a new node takes what has no place, and system jobs", "[server][simulation]") {
  Scene s;
  s.node(1, "a");
  s.runs(JobBuilder("logs").type("system").group("g").task("t", 10));
  s.runs(web(3));
  CHECK(s.result({}) == Texts{"web.g still lacks 1"});
  const auto grown = s.result({.add = {{.count = 1, .like = ""}}});
  CHECK(grown == Texts{"logs.g[0] placed  -> simulated-1", "web.g[2] placed  -> simulated-1"});
}

TEST_CASE("a job is run whole, though its update would pause", "[server][simulation]") {
  Scene s;
  s.node(1, "a");
  s.runs(web(2));
  auto next = web(2, 450).build();
  CHECK(s.result({.jobs = {next}}) == Texts{"web.g[0] replaced a -> a", "web.g[1] replaced a -> a"});
  next.priority = 1000;
  CHECK(s.result({.jobs = {next}}).at(0).find("priority must be between") != std::string::npos);
  auto more = JobBuilder("more").group("g", 2).task("t", 400).build();
  CHECK(s.result({.jobs = {more}}) == Texts{"more.g lacks 2"});
  CHECK(s.result({.jobs = {more}, .stop = {{"default", {"web"}}}}) ==
        Texts{"more.g[0] placed  -> a", "more.g[1] placed  -> a", "web.g[0] stopped a -> ",
              "web.g[1] stopped a -> "});
  more.after = {"nobody:healthy"};
  CHECK(s.result({.jobs = {more}}) == Texts{"more.g waits with 2"});
  CHECK(s.result({.stop = {{"default", {"nobody"}}}}) == Texts{"there is no job \"nobody\""});
}

TEST_CASE("what is preempted looks for another place", "[server][simulation]") {
  Scene s;
  s.node(1, "a");
  s.runs(JobBuilder("low").priority(10).group("g").task("t", 900));
  s.node(2, "b", 950);
  s.runs(JobBuilder("other").priority(90).group("g").task("t", 10));
  const auto logs = JobBuilder("logs").type("system").priority(90).group("g").task("t", 200).build();
  const auto result = s.result({.jobs = {logs}});
  CHECK(std::find(result.begin(), result.end(), "low.g lacks 1") != result.end());
}

TEST_CASE("the loss of a node is told with its volume's newest copy, before and after",
          "[server][simulation]") {
  Scene s;
  const auto store = [&](Record record) {
    s.state().apply({{s.state().index().next(), RecordChanged{stored_record(std::move(record))}}});
  };
  DynamicHostVolume volume;
  volume.id = test::uuid(9);
  volume.name = "data";
  volume.host_path = "/data";
  volume.state = DynamicHostVolumeState::ready;
  volume.capabilities = {{"single-node-writer", "file-system"}};
  volume.node = s.add(NodeBuilder(1).with([&](Node& node) {
                   node.name = "a";
                   node.host_volumes["data"].id = volume.id;
                 }))->id;
  store(to_record(volume));
  store(to_record(VolumeHistory{"default", {"web"}, "data", {volume.id}, {}}));
  const auto job = s.runs(
      web(1).group("db").task("t").with([](Job& made) { made.groups[1].volumes["data"].source = "data"; }));
  s.node(2, "b");

  VolumeBackups all{.ns = "default", .volume = volume.id, .seen_on = volume.node};
  all.backups = {{.id = "0123456789", .time = {s.now()}, .volume = volume.id}};
  std::string cost = "all data: it has no copy", removal = "the only copy", command = "restore -lost";
  SECTION("no backups") { command = "delete -type host -force 00000000"; }
  SECTION("only backups of an earlier volume") {
    all.backups[0].volume = test::uuid(8);
    store(to_record(all));
  }
  SECTION("a backup") {
    all.policy.to = GENERATE("s3://bucket", "/backups");
    store(to_record(all));
    cost = "the writes since backup 01234567, 5s old";
    if (all.policy.to == "/backups")
      cost += " (lost with the node, unless other machines have its directory)";
    removal = "its newest copy is backup 01234567 of 2001-09-09T01:46:40Z";
  }
  const auto losses = simulate(s.state(), {.remove = {"a"}})->losses.value();
  CHECK(losses.jobs.at(0).text() ==
        "job web loses db, which no other node can run, and lacks g until another node takes over");
  CHECK(losses.volumes.at(0).text(s.now() + 5s) == "volume data loses " + cost);
  CHECK(simulate(s.state(), {.remove = {"b"}})->losses.value().volumes.empty());

  s.set_node(volume.node, NodeStatus::down);
  s.run(*job, trigger::kNodeUpdate);
  CHECK_THAT(health::judge(s.state(), *job, s.now()).problem.value().remedy,
             Catch::StartsWith("Volume data is on node a") && Catch::EndsWith(command));
  CHECK_THAT(stranded_by(s.state(), volume.node).at(0).text, Catch::Contains(removal));
}
